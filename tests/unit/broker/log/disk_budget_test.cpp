#include "broker/log/directory/disk_budget.hpp"

#include <gtest/gtest.h>

namespace sealane::broker {
namespace {

constexpr std::uint64_t kMebibyte = 1U << 20U;
constexpr std::uint64_t kGibibyte = 1U << 30U;

DiskFacts disk_with(std::uint64_t free_bytes) {
    return {.total_bytes = 100 * kGibibyte, .free_bytes = free_bytes};
}

TEST(DiskBudget, SizesTheReserveByTheDiskUnlessItIsSet) {
    DiskBudget budget(-1);
    budget.observe(Instant(), disk_with(kGibibyte));
    EXPECT_EQ(budget.reserve_bytes(), 256 * kMebibyte);
    budget.observe(Instant(), {.total_bytes = 16 * kMebibyte, .free_bytes = 16 * kMebibyte});
    EXPECT_EQ(budget.reserve_bytes(), kMebibyte);
    EXPECT_EQ(DiskBudget(5).reserve_bytes(), 5U);
}

TEST(DiskBudget, KeepsTheReserveForInternalTopicsAndMetadata) {
    DiskBudget budget(-1);
    budget.observe(Instant(), disk_with(kGibibyte));
    budget.observe(Instant(), disk_with(258 * kMebibyte));
    EXPECT_TRUE(budget.take_allowance(kMebibyte));
    EXPECT_FALSE(budget.take_allowance(1));
    EXPECT_FALSE(budget.admit(3 * kMebibyte, ReserveAccess::kNone));
    EXPECT_EQ(budget.state(), DiskState::kFull);
    EXPECT_FALSE(budget.admit(1, ReserveAccess::kNone));
    EXPECT_TRUE(budget.admit(100 * kMebibyte, ReserveAccess::kHalf));
    EXPECT_FALSE(budget.admit(100 * kMebibyte, ReserveAccess::kHalf));
    EXPECT_TRUE(budget.admit(100 * kMebibyte, ReserveAccess::kAll));
}

TEST(DiskBudget, FullFollowersGetAQuarterOfTheReserve) {
    DiskBudget budget(-1);
    budget.observe(Instant(), disk_with(256 * kMebibyte));
    EXPECT_TRUE(budget.admit(64 * kMebibyte, ReserveAccess::kQuarter));
    EXPECT_FALSE(budget.admit(1, ReserveAccess::kQuarter));
    EXPECT_TRUE(budget.has_space_for_internal_topics());
}

TEST(DiskBudget, InternalTopicsGetOneMebibyteWhenAnotherProgramTookTheReserve) {
    DiskBudget budget(-1);
    budget.observe(Instant(), disk_with(200'000));
    EXPECT_FALSE(budget.has_space_for_internal_topics());
    budget.observe(Instant(), disk_with(10 * kMebibyte));
    EXPECT_TRUE(budget.admit(kMebibyte, ReserveAccess::kHalf));
    EXPECT_FALSE(budget.admit(1, ReserveAccess::kHalf));
    EXPECT_FALSE(budget.has_space_for_internal_topics());
}

TEST(DiskBudget, AUsersTopicGetsNoReserveByItsName) {
    EXPECT_EQ(reserve_access_of("__transaction_state"), ReserveAccess::kHalf);
    EXPECT_EQ(reserve_access_of("__debezium-heartbeat"), ReserveAccess::kNone);
}

TEST(DiskBudget, TheFirstObservationNeedsTheMargin) {
    DiskBudget bytes(-1);
    bytes.observe(Instant(), disk_with(263 * kMebibyte));
    EXPECT_EQ(bytes.state(), DiskState::kFull);
    DiskBudget inodes(-1);
    inodes.observe(Instant(), {.total_inodes = 1600, .free_inodes = 150});
    EXPECT_EQ(inodes.state(), DiskState::kOutOfInodes);
}

TEST(DiskBudget, AFullDiskResumesOnlyWithAMargin) {
    DiskBudget budget(-1);
    budget.observe(Instant(), disk_with(255 * kMebibyte));
    budget.observe(Instant(), disk_with(263 * kMebibyte));
    EXPECT_EQ(budget.state(), DiskState::kFull);
    budget.observe(Instant(), disk_with(264 * kMebibyte));
    EXPECT_TRUE(budget.has_margin());
}

TEST(DiskBudget, AFileSystemThatReportsNoSizeIsNotFull) {
    DiskBudget budget(1000);
    budget.observe(Instant(), {});
    EXPECT_TRUE(budget.admit(kGibibyte, ReserveAccess::kNone));
    EXPECT_TRUE(budget.has_margin());
    EXPECT_FALSE(budget.is_filling());
}

TEST(DiskBudget, AShortObservationWarnsOnlyOfTheNearFuture) {
    const auto warns = [](std::uint64_t seconds, std::uint64_t mebibytes_per_second) {
        DiskBudget budget(0);
        for (std::uint64_t second = 0; second <= seconds; ++second) {
            const std::uint64_t free = (40'000 - mebibytes_per_second * second) * kMebibyte;
            budget.observe(Instant() + std::chrono::seconds(second), disk_with(free));
        }
        return budget.is_filling();
    };
    EXPECT_FALSE(warns(60, 3));
    EXPECT_TRUE(warns(1800, 3));
    EXPECT_TRUE(warns(60, 100));
}

TEST(DiskBudget, ForecastsWhenTheReserveIsReached) {
    DiskBudget budget(0);
    for (std::uint64_t second = 0; second <= 4000; ++second) {
        const Instant now = Instant() + std::chrono::seconds(second);
        budget.observe(now, disk_with((80'000 - 10 * second) * kMebibyte));
        if (second < 30) EXPECT_FALSE(budget.time_until_full());
        if (second == 100) EXPECT_FALSE(budget.is_filling()) << "more than half is free";
    }
    EXPECT_EQ(budget.time_until_full(), std::chrono::seconds(4000));
    EXPECT_TRUE(budget.is_filling());
    budget.observe(Instant() + std::chrono::seconds(4001), disk_with(90 * kGibibyte));
    EXPECT_FALSE(budget.time_until_full());
}

}  // namespace
}  // namespace sealane::broker
