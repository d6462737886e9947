#include "broker/stepdown/disk_timer.hpp"

#include <gtest/gtest.h>

namespace sealane::broker {
namespace {

constexpr Instant kStart;

TEST(DiskTimer, AQueueThatAdvancesIsSlowButNotStalled) {
    DiskTimer timer;
    const auto first = timer.begin(kStart);
    const auto second = timer.begin(kStart);
    (void)timer.begin(kStart);
    timer.end(kStart + 3s, first);
    timer.end(kStart + 6s, second);
    EXPECT_EQ(timer.wait(kStart + 7s), 1s);
    EXPECT_EQ(timer.latency(kStart + 7s), 7s);
}

TEST(DiskTimer, OneHungOperationCountsWhileOthersComplete) {
    DiskTimer timer;
    (void)timer.begin(kStart);
    timer.end(kStart + 6s, timer.begin(kStart + 5s));
    EXPECT_EQ(timer.wait(kStart + 7s), 7s);
}

TEST(DiskTimer, RemembersAHighLatencyForFiveToTenSeconds) {
    DiskTimer timer;
    timer.end(kStart + 4s, timer.begin(kStart));
    timer.end(kStart + 7s, timer.begin(kStart + 6s));
    EXPECT_EQ(timer.wait(kStart + 9s), 0s);
    EXPECT_EQ(timer.latency(kStart + 9s), 4s);
    EXPECT_EQ(timer.latency(kStart + 11s), 1s);
    EXPECT_EQ(timer.latency(kStart + 16s), 0s);
}

TEST(DiskTimer, AnOperationIsSlowFromOver100MsUntilItEnds) {
    DiskTimer timer;
    timer.end(kStart + 100ms, timer.begin(kStart));
    const auto slow = timer.begin(kStart + 950ms);
    EXPECT_FALSE(timer.was_slow_within(kStart + 1s, 1s));
    EXPECT_TRUE(timer.was_slow_within(kStart + 2s, 1s));
    timer.end(kStart + 2500ms, slow);
    EXPECT_TRUE(timer.was_slow_within(kStart + 3s, 1s));
    EXPECT_FALSE(timer.was_slow_within(kStart + 4s, 1s));
}

}  // namespace
}  // namespace sealane::broker
