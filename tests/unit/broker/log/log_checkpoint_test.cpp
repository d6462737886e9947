// Writers do not wait for what a log saves for its recovery, and whoever changes its files does.

#include "tests/unit/broker/log/held_syncs.hpp"
#include "tests/unit/broker/log/log_bench.hpp"

#include <optional>
#include <string>

namespace sealane::broker {
namespace {

class LogCheckpoint : public testing::Test {
 protected:
    void SetUp() override {
        bench_.config.index_interval_bytes = 1;
        bench_.snapshot_bytes = 10'000;
        ASSERT_TRUE(bench_.open());
        for (int i = 0; i < 3; ++i) ASSERT_TRUE(commits("x"));
    }
    // Whether a record is appended and durable without any time passing.
    bool commits(const std::string& value) {
        const Offset before = log().end_offset();
        tasks_.spawn([this, value]() -> runtime::Task<void> {
            (void)co_await log().append(make_batch(value), LeaderEpoch(1), AppendOrigin::kClient);
        });
        bench_.world.settle();
        return log().durable_offset() == before + 1;
    }
    void begin_checkpoint() {
        tasks_.spawn([this]() -> runtime::Task<void> {
            point_ = co_await log().prepare_checkpoint();
        });
        bench_.world.settle();
    }
    PartitionLog& log() { return *bench_.log; }

    LogBench bench_;
    runtime::TaskGroup tasks_{bench_.world};
    std::optional<Result<Offset>> point_;
};

TEST_F(LogCheckpoint, CommitsGoOnWhileTheIndexesOfACheckpointAreSynced) {
    HeldSyncs held(bench_.world, ".timeindex");
    begin_checkpoint();
    ASSERT_EQ(held.waiting(), 1);
    EXPECT_TRUE(commits("y"));
    EXPECT_FALSE(point_);
    held.release();
    EXPECT_EQ(point_, Offset(3));  // the indexes of the last record are not on the disk
    EXPECT_TRUE(log().needs_checkpoint());
}

TEST_F(LogCheckpoint, CommitsGoOnWhileASnapshotIsWritten) {
    HeldSyncs held(bench_.world, ".snapshot");
    ASSERT_TRUE(commits(std::string(bench_.snapshot_bytes, 'x')));
    ASSERT_EQ(held.waiting(), 1);
    EXPECT_TRUE(commits("y"));
}

TEST_F(LogCheckpoint, CommitsGoOnAfterARollAndTheRecoveryPointWaitsForTheSealedIndexes) {
    HeldSyncs held(bench_.world, "00000000000000000000.index");
    ASSERT_TRUE(bench_.world.run(log().roll()));
    EXPECT_TRUE(commits("y"));
    ASSERT_EQ(held.waiting(), 1);
    begin_checkpoint();
    EXPECT_EQ(point_, Offset(0));
    held.release();
    begin_checkpoint();
    EXPECT_EQ(point_, Offset(4));
}

TEST_F(LogCheckpoint, ATruncationWaitsForTheIndexesOfACheckpoint) {
    HeldSyncs held(bench_.world, ".digest");
    begin_checkpoint();
    tasks_.spawn([this]() -> runtime::Task<void> {
        EXPECT_TRUE(co_await log().truncate_to(Offset(1)));
    });
    bench_.world.settle();
    EXPECT_EQ(held.waiting(), 1);
    EXPECT_EQ(log().end_offset(), Offset(3));
    held.release();
    EXPECT_EQ(log().end_offset(), Offset(1));
    ASSERT_TRUE(bench_.world.run(log().note_checkpointed()));
    ASSERT_TRUE(bench_.open(point_.value_or(Offset(0)).value()));  // a point above the end
    EXPECT_FALSE(log().offline_cause());
}

TEST_F(LogCheckpoint, ASegmentThatIsDeletedMeanwhileIsNoFailure) {
    HeldSyncs held(bench_.world, "00000000000000000000.index");
    begin_checkpoint();
    ASSERT_TRUE(bench_.world.run(log().roll()));
    ASSERT_TRUE(bench_.world.run(log().delete_records(Offset(3))));
    ASSERT_EQ(log().segment_count(), 1U);
    held.release();
    EXPECT_EQ(point_, Offset(3));
    EXPECT_TRUE(commits("y"));
}

TEST_F(LogCheckpoint, ALogThatBeginsAnewCanBeAskedAtEveryStep) {
    ASSERT_TRUE(bench_.world.run(log().roll()));
    bool ended = false;
    int times_without_segments = 0;
    tasks_.spawn([&]() -> runtime::Task<void> {
        EXPECT_TRUE(co_await log().restart_at(Offset(100)));
        ended = true;
    });
    tasks_.spawn([&]() -> runtime::Task<void> {
        while (!ended) {
            if (log().segment_count() == 0) {
                ++times_without_segments;
                EXPECT_TRUE(log().needs_checkpoint());
                EXPECT_EQ(log().bytes_above_checkpoint(), 0U);
            }
            co_await bench_.world.waits().give_way();
        }
    });
    bench_.world.settle();
    EXPECT_TRUE(ended);
    EXPECT_GT(times_without_segments, 0);
}

TEST_F(LogCheckpoint, IndexesThatCannotBeSyncedGiveNoPointAndTakeTheLogOffline) {
    bench_.world.files().fail_matching("sync", ".index", ErrorCode::kIo);
    EXPECT_FALSE(bench_.world.run(log().prepare_checkpoint()));
    EXPECT_TRUE(log().offline_cause());
    EXPECT_FALSE(bench_.world.run(log().close()));
}

}  // namespace
}  // namespace sealane::broker
