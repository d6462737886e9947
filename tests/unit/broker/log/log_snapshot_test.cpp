// What a crash leaves to be read again is bounded, however large the active segment is.

#include "broker/log/segment/segment_name.hpp"
#include "tests/unit/broker/log/log_bench.hpp"

#include <string>
#include <vector>

namespace sealane::broker {
namespace {

constexpr std::size_t kValue = 1'000;
constexpr int kBatchesApart = 10;  // from one snapshot to the next

BufferSlice one_record() {
    return make_batch(std::string(kValue, 'x'));
}

class LogSnapshot : public testing::TestWithParam<FlushMode> {
 protected:
    void SetUp() override {
        bench_.config.flush = GetParam();
        bench_.snapshot_bytes = kBatchesApart * one_record().size();
        ASSERT_TRUE(bench_.open());
    }
    void append(int batches) {
        for (int i = 0; i < batches; ++i) {
            ASSERT_TRUE(bench_.append(one_record()));
            bench_.world.settle();
        }
    }
    Offset checkpoint() { return bench_.world.run(bench_.log->prepare_checkpoint()).value(); }
    void lose_power(Offset recovery_point, std::uint64_t seed = 1) {
        bench_.drop();
        Rng rng(seed);
        bench_.world.files().crash(rng);
        bench_.state.applied = 0;
        ASSERT_TRUE(bench_.open(recovery_point));
        ASSERT_FALSE(bench_.log->offline_cause());
    }
    std::vector<Offset> snapshots() {
        std::vector<Offset> found;
        for (const std::string& path : bench_.world.files().paths()) {
            const auto name = parse_segment_file_name(path.substr(path.rfind('/') + 1));
            if (name && path.ends_with(".snapshot")) found.push_back(name->base);
        }
        return found;
    }

    LogBench bench_;
};

TEST_P(LogSnapshot, RecoveryReadsOnlyTheEndOfALargeSegment) {
    append(205);
    const Offset point = checkpoint();
    EXPECT_GE(point, Offset(200));
    lose_power(point);
    EXPECT_GE(bench_.log->end_offset(), point);
    EXPECT_EQ(bench_.state.records, bench_.log->end_offset().value);
    EXPECT_LE(bench_.state.applied, 5);
    EXPECT_LE(bench_.log->figures().recovered_bytes, bench_.snapshot_bytes);
}

TEST_P(LogSnapshot, EachTakesThePlaceOfTheOneBeforeAndThoseOfRollsStay) {
    append(35);
    EXPECT_EQ(snapshots(), std::vector{Offset(30)});
    ASSERT_TRUE(bench_.world.run(bench_.log->roll()));
    bench_.world.settle();
    EXPECT_EQ(snapshots(), std::vector{Offset(35)});
    append(20);
    EXPECT_EQ(snapshots(), (std::vector{Offset(35), Offset(55)}));
}

TEST_P(LogSnapshot, ThoseThatACrashLeftGoWithTheNext) {
    append(10);
    bench_.world.files().fail_matching("remove", ".snapshot", ErrorCode::kIo);
    append(10);
    ASSERT_EQ(snapshots(), (std::vector{Offset(10), Offset(20)}));
    bench_.world.files().heal();
    lose_power(checkpoint());
    append(10);
    ASSERT_EQ(snapshots().size(), 1U);
    EXPECT_GT(snapshots().front(), Offset(20));
}

TEST_P(LogSnapshot, OneThatWasCutAwayDoesNotComeBackForOtherRecords) {
    for (std::uint64_t seed = 0; seed < 20; ++seed) {
        ASSERT_TRUE(bench_.world.run(bench_.log->restart_at(Offset(0))));
        // After a cut further down the next one writes no other file, and syncs no names for that.
        append(1);
        ASSERT_TRUE(bench_.world.run(bench_.log->roll()));
        append(10);
        checkpoint();  // which saves the epochs
        ASSERT_EQ(snapshots().back(), Offset(11));
        ASSERT_TRUE(bench_.world.run(bench_.log->truncate_to(Offset(10))));
        ASSERT_TRUE(bench_.append(make_batch("other", 3)));
        ASSERT_TRUE(bench_.sync());
        lose_power(Offset(0), seed);
        EXPECT_EQ(bench_.state.records, 13) << seed;
    }
}

TEST_P(LogSnapshot, LargeStatesAreSavedLessOften) {
    bench_.state.padding = 2 * one_record().size();
    append(40);
    EXPECT_EQ(snapshots(), std::vector{Offset(10)});
    append(5);
    EXPECT_EQ(snapshots(), std::vector{Offset(43)});
}

INSTANTIATE_TEST_SUITE_P(Flush, LogSnapshot, testing::Values(FlushMode::kSynced, FlushMode::kOs));

}  // namespace
}  // namespace sealane::broker
