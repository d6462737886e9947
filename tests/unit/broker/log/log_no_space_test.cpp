// Deleting records and partitions on a disk where no write succeeds.

#include "broker/log/directory/log_store.hpp"
#include "tests/unit/broker/log/log_bench.hpp"

namespace sealane::broker {
namespace {

constexpr int kBatchesToExpire = 40;
constexpr WallTime kLongAfter{FakeWorld::kEpoch + 365LL * 24 * 3'600'000};

void fill_until_no_space(LogBench& bench, std::uint32_t segment_bytes) {
    bench.config.segment_bytes = segment_bytes;
    bench.config.index_interval_bytes = 200;
    ASSERT_TRUE(bench.open());
    for (int i = 0; i < kBatchesToExpire; ++i) ASSERT_TRUE(bench.append(make_batch("expired")));
    ASSERT_TRUE(bench.sync());
    bench.world.files().fail_matching("write", "", ErrorCode::kNoSpace);
}

std::size_t stored_record_bytes(LogBench& bench) {
    std::size_t bytes = 0;
    for (const std::string& path : bench.world.files().paths()) {
        if (path.contains(".log")) bytes += bench.world.files().content(path).size();
    }
    return bytes;
}

TEST(LogWithoutSpace, RetentionRemovesSealedAndActiveSegments) {
    for (const std::uint32_t segment_bytes : {500U, 1U << 20U}) {
        LogBench bench;
        fill_until_no_space(bench, segment_bytes);
        const auto gone =
            bench.world.run(bench.log->apply_retention(kLongAfter, Offset(kBatchesToExpire)));
        ASSERT_TRUE(gone) << gone.error().to_string();
        EXPECT_EQ(stored_record_bytes(bench), 0U);
        bench.world.files().heal();
        ASSERT_TRUE(bench.open(Offset(kBatchesToExpire)));
        EXPECT_FALSE(bench.log->offline_cause());
        EXPECT_EQ(bench.log->log_start_offset(), Offset(kBatchesToExpire));
        EXPECT_EQ(bench.log->end_offset(), Offset(kBatchesToExpire));
    }
}

TEST(LogWithoutSpace, ACrashAtAnyStepOfTheDeletionLeavesNoHole) {
    for (std::uint64_t step = 1;; ++step) {
        LogBench bench;
        fill_until_no_space(bench, 500);
        bench.world.files().die_at(bench.world.files().steps() + step);
        (void)bench.world.run(bench.log->delete_records(Offset(kBatchesToExpire)));
        if (!bench.world.files().dead()) break;
        bench.drop();
        Rng rng(step);
        bench.world.files().crash(rng);
        bench.world.files().heal();
        ASSERT_TRUE(bench.open()) << step;
        ASSERT_FALSE(bench.log->offline_cause()) << step;
        EXPECT_EQ(bench.log->end_offset(), Offset(kBatchesToExpire)) << step;
        const auto records = bench.all();
        ASSERT_TRUE(records) << step;
        EXPECT_EQ(records->size(), bench.log->end_offset() - bench.log->log_start_offset()) << step;
    }
}

TEST(LogWithoutSpace, ADeletedPartitionIsRemovedAndItsSuccessorStartsEmpty) {
    FakeWorld world;
    LogDirectoryConfig config;
    config.path = "/data";
    const TopicPartition partition{"t", PartitionId(0)};
    const LogSettingsOf settings = [](const TopicPartition&, const Uuid&) { return LogSettings{}; };
    std::optional<LogStore> store;
    LogDirectory* directory = &store.emplace(world, config).directory();
    ASSERT_TRUE(world.run(directory->open(settings)));
    PartitionLog* log = *world.run(directory->create(partition, world.random_uuid(), {}));
    ASSERT_TRUE(world.run(log->append(make_batch("old"), LeaderEpoch(0), AppendOrigin::kClient)));
    ASSERT_TRUE(world.run(log->sync()));
    ASSERT_TRUE(world.run(directory->checkpoint()));

    world.files().fail_matching("write", "", ErrorCode::kNoSpace);
    EXPECT_TRUE(world.run(directory->remove_all({partition})).empty());
    for (const std::string& path : world.files().paths())
        EXPECT_FALSE(path.contains("t-0")) << path;

    world.files().heal();
    ASSERT_TRUE(world.run(directory->create(partition, world.random_uuid(), {})));
    world.drop_all();
    directory = &store.emplace(world, config).directory();
    ASSERT_TRUE(world.run(directory->open(settings)));
    ASSERT_NE(directory->find(partition), nullptr);
    EXPECT_FALSE(directory->find(partition)->offline_cause());
    world.drop_all();
}

TEST(LogWithoutSpace, ARollThatRanOutOfInodesLeavesNoSegmentBehind) {
    LogBench bench;
    ASSERT_TRUE(bench.open());
    ASSERT_TRUE(bench.append(make_batch("before")));
    bench.world.files().fail_matching("create", "01.digest", ErrorCode::kNoSpace);
    ASSERT_FALSE(bench.world.run(bench.log->roll()));
    ASSERT_TRUE(bench.append(make_batch("after")));
    ASSERT_TRUE(bench.world.run(bench.log->close()));
    ASSERT_TRUE(bench.open(Offset(2), true));
    EXPECT_FALSE(bench.log->offline_cause());
    EXPECT_EQ(bench.log->end_offset(), Offset(2));
}

}  // namespace
}  // namespace sealane::broker
