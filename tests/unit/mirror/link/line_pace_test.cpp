#include "mirror/link/line_pace.hpp"

#include "mirror/link/link_trend.hpp"

#include <gtest/gtest.h>

namespace sealane::mirror {
namespace {

// Sends a whole window in each round trip, and returns the bytes of the last one.
std::int64_t send_windows(LinePace& pace, Instant& now, std::int64_t& total, int round_trips) {
    std::int64_t last = 0;
    for (int trip = 0; trip < round_trips; ++trip) {
        for (last = 0; !pace.is_window_full(now); last += pace.frame_bytes(now))
            pace.on_sent(now, pace.frame_bytes(now));
        now = now + 200ms;
        EXPECT_TRUE(pace.on_receipt(now, total += last));
    }
    return last;
}

TEST(LinePace, DoublesWithEachRoundTripAndForgetsAnOldRate) {
    LinePace pace(LinePace::Receipts::kExpected);
    Instant now;
    std::int64_t total = 0;
    EXPECT_GE(send_windows(pace, now, total, 8), 32 << 20);
    EXPECT_EQ(pace.fetch_bytes(now), LinePace::kMostQueueBytes);
    now = now + 10s;
    EXPECT_LT(send_windows(pace, now, total, 1), 600'000);
    EXPECT_FALSE(pace.on_receipt(now, total + 1));
}

TEST(LinePace, AnEarlierVersionThatSendsNoReceiptsIsNeverWaitedFor) {
    LinePace pace(LinePace::Receipts::kNone);
    pace.on_sent(Instant{}, 100 << 20);
    EXPECT_FALSE(pace.is_window_full(Instant{} + 10s));
}

TEST(LinePace, TheLastLargeFrameOfABacklogStillOccupiesTheLine) {
    LinePace pace(LinePace::Receipts::kExpected);
    const Instant start;
    pace.on_sent(start, 300 << 10);
    EXPECT_FALSE(pace.is_congested(start + 10s));
    EXPECT_TRUE(pace.awaits_large_frame(start + 10s));
    ASSERT_TRUE(pace.on_receipt(start + 11s, 300 << 10));
    pace.on_sent(start + 11s, 1000);
    EXPECT_FALSE(pace.awaits_large_frame(start + 60s));
}

TEST(LinkTrend, EstimatesOnlyWhileTheLagFalls) {
    LinkTrend trend;
    const Instant start;
    trend.add({start, 0, 0});
    EXPECT_FALSE(trend.line_rate());
    trend.add({start + 5s, 5000, 1000});
    EXPECT_EQ(trend.line_rate(), 1000);
    EXPECT_FALSE(trend.catch_up_time(1000));
    trend.add({start + 10s, 10'000, 900});
    EXPECT_EQ(trend.catch_up_time(900), 45s);
    for (int i = 3; i < 10; ++i) trend.add({start + i * 5s, 10'000, 900});
    EXPECT_FALSE(trend.catch_up_time(900));
    EXPECT_EQ(trend.line_rate(), 0);
}

}  // namespace
}  // namespace sealane::mirror
