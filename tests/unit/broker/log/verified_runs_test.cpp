#include "broker/log/segment/verified_runs.hpp"

#include <gtest/gtest.h>

namespace sealane::broker {
namespace {

using End = VerifiedRun::End;
constexpr std::uint32_t kKiB = 1024;
constexpr End kNoLimits{UINT32_MAX, UINT32_MAX};

// `count` batches of `size` bytes and ten offsets each.
VerifiedRun run_of(
    std::uint32_t begin, std::uint32_t first, std::uint32_t count, std::uint32_t size
) {
    VerifiedRun run(begin);
    for (std::uint32_t i = 1; i <= count; ++i) run.add({begin + i * size, first + i * 10});
    return run;
}

VerifiedRuns untouched(std::int64_t changed = 7) {
    VerifiedRuns runs;
    runs.look({changed, 1'000'000, 0});
    return runs;
}

TEST(VerifiedRuns, EndsAreWholeBatchesWithinBothLimits) {
    VerifiedRuns runs = untouched();
    runs.add(run_of(0, 0, 10, 100 * kKiB));
    EXPECT_EQ(runs.find(0, kNoLimits), (End{1000 * kKiB, 100}));
    EXPECT_EQ(runs.find(0, {350 * kKiB, UINT32_MAX}), (End{300 * kKiB, 30}));
    EXPECT_EQ(runs.find(0, {UINT32_MAX, 59}), (End{500 * kKiB, 50}));
    EXPECT_EQ(runs.find(300 * kKiB, {350 * kKiB, UINT32_MAX}), std::nullopt);
    EXPECT_EQ(runs.find(1000 * kKiB, kNoLimits), std::nullopt);
}

TEST(VerifiedRuns, SmallBatchesLeaveFewPlacesAndTheLast) {
    VerifiedRuns runs = untouched();
    runs.add(run_of(0, 0, 10'000, 100));
    EXPECT_EQ(runs.find(0, kNoLimits), (End{1'000'000, 100'000}));
    const auto some = runs.find(0, {500'000, UINT32_MAX});
    ASSERT_TRUE(some);
    EXPECT_GT(some->position, 500'000 - 128 * kKiB);
    EXPECT_EQ(some->next, some->position / 10);
}

TEST(VerifiedRuns, ReadersThatFollowExtendARun) {
    VerifiedRuns runs = untouched();
    runs.add(run_of(0, 0, 2, 100 * kKiB));
    runs.add(run_of(500 * kKiB, 50, 1, 100 * kKiB));
    runs.add(run_of(200 * kKiB, 20, 2, 100 * kKiB));
    EXPECT_EQ(runs.find(0, kNoLimits), (End{400 * kKiB, 40}));
    EXPECT_EQ(runs.find(400 * kKiB, kNoLimits), std::nullopt);  // nobody has looked there
    EXPECT_EQ(runs.find(500 * kKiB, kNoLimits), (End{600 * kKiB, 60}));
}

TEST(VerifiedRuns, AnythingElseThatChangesTheFileMakesItUnknown) {
    VerifiedRuns runs = untouched(7);
    runs.add(run_of(0, 0, 1, 1000));
    runs.look({7, 1'000'000, 0});
    EXPECT_TRUE(runs.find(0, kNoLimits));
    runs.wrote({8, 1'000'100, 0});
    runs.look({8, 1'000'100, 0});
    EXPECT_TRUE(runs.find(0, kNoLimits));
    runs.look({8, 1'000'100, 1});  // a read that waited for the disk
    EXPECT_FALSE(runs.find(0, kNoLimits));
    runs.add(run_of(0, 0, 1, 1000));
    runs.look({9, 1'000'100, 1});
    EXPECT_FALSE(runs.find(0, kNoLimits));
}

TEST(VerifiedRuns, WithoutAStampNothingIsKnown) {
    VerifiedRuns runs;
    runs.look({});
    runs.add(run_of(0, 0, 1, 1000));
    EXPECT_FALSE(runs.find(0, kNoLimits));
}

TEST(VerifiedRuns, SmallAppendsAreNotedForAWhile) {
    VerifiedRuns runs = untouched();
    EXPECT_FALSE(runs.is_worth_noting(1000));
    EXPECT_TRUE(runs.is_worth_noting(100 * kKiB));
    runs.add(run_of(0, 0, 1, 100 * kKiB));
    int noted = 0;
    while (runs.is_worth_noting(1000) && noted < 1000) ++noted;
    EXPECT_GT(noted, 10);
    EXPECT_LT(noted, 1000);
}

}  // namespace
}  // namespace sealane::broker
