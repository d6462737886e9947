// The checkpoints of a data directory with a few busy logs among many idle ones.

#include "broker/log/directory/raised_offsets.hpp"

#include "tests/unit/broker/log/directory_bench.hpp"

namespace sealane::broker {
namespace {

class ManyIdleLogs : public ::testing::Test {
 protected:
    static constexpr const char* kPromises = "/data/durable-offset-checkpoint";
    static constexpr const char* kPoints = "/data/recovery-point-offset-checkpoint";

    void SetUp() override {
        ASSERT_TRUE(bench_.open());
        for (int i = 0; i < 400; ++i) ASSERT_TRUE(bench_.create(i));
        for (int i = 0; i < 400; ++i) ASSERT_TRUE(bench_.append(i, "x"));
        settle();
    }
    void settle() {
        for (int i = 0; i < 1000; ++i) bench_.world.advance(20ms);
    }
    void append_and_settle(int records) {
        for (int i = 0; i < records; ++i) ASSERT_TRUE(bench_.append(0, "x"));
        settle();
    }
    std::string content(const char* path) {
        return std::string(bench_.world.files().content(path));
    }
    // Returns the busy log, after a crash and with only this much of its segment.
    PartitionLog& reopen_with(std::size_t bytes) {
        bench_.drop();
        auto& files = bench_.world.files();
        const auto segment = bench_.world.run(
            files.open("/data/topic-0/00000000000000000000.log", runtime::OpenMode::kReadWrite)
        );
        EXPECT_TRUE(bench_.world.run(segment.value()->truncate(bytes)));
        (void)bench_.world.run(files.remove_tree("/data/journal"));
        EXPECT_TRUE(bench_.open());
        return busy();
    }
    PartitionLog& busy() { return *bench_.directory->find({"topic", PartitionId(0)}); }

    DirectoryBench bench_;
};

TEST_F(ManyIdleLogs, AreNotWrittenAgainAndALossInTheBusyOneIsStillNoticed) {
    const std::size_t one_record = busy().size_bytes();
    const std::string promises = content(kPromises);
    const std::string points = content(kPoints);
    append_and_settle(2);
    EXPECT_EQ(content(kPromises), promises);
    EXPECT_EQ(content(kPoints), points);
    EXPECT_TRUE(reopen_with(one_record).offline_cause());
}

TEST_F(ManyIdleLogs, ATruncationBackToTheCheckpointIsNoLoss) {
    const std::size_t one_record = busy().size_bytes();
    append_and_settle(2);
    ASSERT_TRUE(bench_.world.run(busy().truncate_to(Offset(1))));
    settle();
    EXPECT_FALSE(reopen_with(one_record).offline_cause());
    EXPECT_EQ(busy().end_offset(), Offset(1));
}

TEST_F(ManyIdleLogs, ACleanStopLeavesWholeCheckpointsForEarlierVersions) {
    append_and_settle(2);
    EXPECT_FALSE(content(kPoints).contains("topic 0 3\n"));
    ASSERT_TRUE(bench_.world.run(bench_.directory->close()));
    EXPECT_TRUE(content(kPoints).contains("topic 0 3\n"));
    EXPECT_TRUE(content(kPromises).contains("topic 0 3\n"));
}

TEST(RaisedOffsets, BelongToOneTextOfTheCheckpoint) {
    FakeWorld world;
    ASSERT_TRUE(world.run(world.files().make_directories("/data")));
    const TopicPartition first{"topic", PartitionId(0)};
    std::string text;
    const auto keep = [&text](std::string written) -> runtime::Task<Status> {
        text = std::move(written);
        co_return Status{};
    };
    RaisedOffsets writer(world, "/data/offsets");
    ASSERT_TRUE(world.run(writer.replace({{first, Offset(1)}}, keep)));
    ASSERT_TRUE(world.run(writer.add({{first, Offset(5)}})));
    const auto read_with = [&](const std::string& checkpoint) {
        OffsetCheckpoint offsets{{first, Offset(1)}};
        RaisedOffsets reader(world, "/data/offsets");
        EXPECT_TRUE(world.run(reader.read(checkpoint, offsets)));
        return offsets.at(first);
    };
    EXPECT_EQ(read_with(text), Offset(5));
    EXPECT_EQ(read_with(text + "\n"), Offset(1)) << "an earlier version has written the checkpoint";
    EXPECT_EQ(read_with(""), Offset(1));
}

}  // namespace
}  // namespace sealane::broker
