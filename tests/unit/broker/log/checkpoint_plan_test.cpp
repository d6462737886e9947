#include "broker/log/directory/checkpoint_plan.hpp"

#include <gtest/gtest.h>

namespace sealane::broker {
namespace {

constexpr std::uint64_t kMiB = 1U << 20U;
constexpr RecoveryLimits kUsual{.snapshot_bytes = 256 * kMiB, .checkpoint_interval = 5s};

TEST(CheckpointPlan, AFastLogTakesASnapshotAtOnceAndASlowOneAfterHalfAMinute) {
    EXPECT_EQ(snapshot_need(kUsual, {.bytes_above = 256 * kMiB}), SnapshotNeed::kNow);
    EXPECT_EQ(snapshot_need(kUsual, {.bytes_above = 255 * kMiB, .age = 29s}), SnapshotNeed::kNone);
    EXPECT_EQ(snapshot_need(kUsual, {.bytes_above = 17 * kMiB, .age = 30s}), SnapshotNeed::kInTurn);
    EXPECT_EQ(snapshot_need(kUsual, {.bytes_above = 16 * kMiB, .age = 1h}), SnapshotNeed::kNone);
}

TEST(CheckpointPlan, ALargeSnapshotWaitsUntilTheLogHasGrownBySixteenTimesItsSize) {
    SnapshotFacts last{.bytes_above = 511 * kMiB, .size = 32 * kMiB, .age = 1h};
    EXPECT_EQ(snapshot_need(kUsual, last), SnapshotNeed::kNone);
    last.bytes_above = 512 * kMiB;
    EXPECT_EQ(snapshot_need(kUsual, last), SnapshotNeed::kNow);
}

TEST(CheckpointPlan, TheMoreLiesAboveARecoveryPointTheSoonerItMoves) {
    EXPECT_EQ(checkpoint_need(kUsual, 16 * kMiB), CheckpointNeed::kInTurn);
    EXPECT_EQ(checkpoint_need(kUsual, 127 * kMiB), CheckpointNeed::kAhead);
    EXPECT_EQ(checkpoint_need(kUsual, 128 * kMiB), CheckpointNeed::kNow);
}

}  // namespace
}  // namespace sealane::broker
