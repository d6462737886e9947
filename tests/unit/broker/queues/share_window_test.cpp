#include "broker/queues/share_window.hpp"

#include "broker/config/share_reset.hpp"
#include "broker/queues/log_history.hpp"

#include <gtest/gtest.h>

namespace sealane::broker::queues {
namespace {

using enum AcknowledgeType;
using Deliveries = std::vector<Delivery>;

constexpr Holder kAnn{1};
constexpr Holder kBob{2};
constexpr WindowLimits kLimits{30s, 5, 100};

LogBatch jobs(std::int64_t first, std::int64_t last) {
    return {Offset(first), Offset(last), 1000, true};
}
Delivery delivered(std::int64_t first, std::int64_t last, std::int16_t count) {
    return {Offset(first), Offset(last), count};
}

struct Queue {
    Deliveries take(Holder holder, std::int64_t records, bool is_exact = false) {
        Demand demand{holder, records, bytes, is_exact};
        const auto from = window.next_offset();
        return from ? window.acquire(now, *from, log, demand).deliveries : Deliveries{};
    }
    ErrorCode say(Holder holder, AcknowledgeType type, std::int64_t first, std::int64_t last) {
        const Acknowledgement one{Offset(first), Offset(last), type};
        const Status done = window.acknowledge(now, holder, {&one, 1});
        return done ? ErrorCode::kNone : done.error().code();
    }

    std::vector<LogBatch> log;
    ShareWindow window{{Offset(0)}, kLimits};
    Instant now = {};
    std::size_t bytes = 1'000'000;
};

TEST(ShareWindow, HandsOutWholeBatchesUnlessTheLimitIsExact) {
    Queue queue{{jobs(0, 9), jobs(10, 19), jobs(20, 29)}};
    EXPECT_EQ(queue.take(kAnn, 3), Deliveries{delivered(0, 9, 1)});
    EXPECT_EQ(queue.take(kBob, 3, true), Deliveries{delivered(10, 12, 1)});
    queue.bytes = 1;
    EXPECT_EQ(queue.take(kAnn, 100), Deliveries{delivered(13, 19, 1)});
}

TEST(ShareWindow, AFullWindowOpensOnlyWhenItsStartMoves) {
    Queue queue{{jobs(0, 999'999)}};
    EXPECT_EQ(queue.take(kAnn, 500), Deliveries{delivered(0, 99, 1)});
    EXPECT_EQ(queue.say(kAnn, kAccept, 1, 99), ErrorCode::kNone);
    EXPECT_EQ(queue.window.next_offset(), std::nullopt);
    EXPECT_EQ(queue.say(kAnn, kReject, 0, 0), ErrorCode::kNone);
    EXPECT_EQ(queue.take(kBob, 500), Deliveries{delivered(100, 199, 1)});
}

TEST(ShareWindow, AcknowledgementsApplyTogetherOrNotAtAll) {
    Queue queue{{jobs(0, 4), jobs(5, 9)}};
    (void)queue.take(kAnn, 5);
    (void)queue.take(kBob, 5);
    EXPECT_EQ(queue.say(kAnn, kAccept, 0, 5), ErrorCode::kInvalidRecordState);
    EXPECT_EQ(queue.say(kBob, kAccept, 5, INT64_MAX), ErrorCode::kInvalidRecordState);
    EXPECT_EQ(queue.window.snapshot(), kafka::ShareSnapshot{Offset(0)});
    EXPECT_EQ(queue.say(kAnn, kAccept, 0, 4), ErrorCode::kNone);
    EXPECT_EQ(queue.window.start(), Offset(5));
}

TEST(ShareWindow, ALockEndsUnlessItIsRenewed) {
    Queue queue{{jobs(0, 1)}};
    (void)queue.take(kAnn, 2);
    queue.now = queue.now + 20s;
    EXPECT_EQ(queue.say(kAnn, kRenew, 1, 1), ErrorCode::kNone);
    queue.now = queue.window.next_expiry();
    EXPECT_EQ(queue.now, Instant{} + 30s);
    queue.window.expire(queue.now);
    EXPECT_EQ(queue.take(kBob, 2), Deliveries{delivered(0, 0, 2)});
    EXPECT_EQ(queue.say(kAnn, kAccept, 0, 0), ErrorCode::kInvalidRecordState);
    EXPECT_EQ(queue.say(kAnn, kAccept, 1, 1), ErrorCode::kNone);
}

TEST(ShareWindow, TheLastDeliveryOfARecordIsNotSharedWithItsNeighbours) {
    Queue queue{{jobs(0, 2)}};
    for (std::int16_t count = 1; count < 5; ++count) {
        EXPECT_EQ(queue.take(kAnn, 10), Deliveries{delivered(0, 2, count)});
        queue.window.release(kAnn);
    }
    EXPECT_EQ(queue.take(kAnn, 10), Deliveries{delivered(0, 0, 5)});
    queue.window.release(kAnn);
    EXPECT_EQ(queue.take(kAnn, 10), Deliveries{delivered(1, 1, 5)});
    EXPECT_EQ(queue.window.take_tally().exhausted, 1);
}

TEST(ShareWindow, PassesMarkersGapsAndDeletedOffsets) {
    Queue queue{
        {{Offset(0), Offset(4), 100, false}, jobs(1'000'000, 1'000'001), jobs(2'000'000, 2'000'000)}
    };
    EXPECT_EQ(queue.take(kAnn, 1), Deliveries{delivered(1'000'000, 1'000'001, 1)});
    EXPECT_EQ(queue.say(kAnn, kRelease, 1'000'001, 1'000'001), ErrorCode::kNone);
    queue.window.follow_log_start(Offset(2'000'000));
    EXPECT_EQ(queue.say(kAnn, kAccept, 1'000'000, 1'000'000), ErrorCode::kNone);
    EXPECT_EQ(queue.take(kAnn, 1), Deliveries{delivered(2'000'000, 2'000'000, 1)});
}

TEST(Acknowledgements, AreJoinedAndChecked) {
    const auto read = [](const std::vector<kafka::AcknowledgementBatch>& batches) {
        return read_acknowledgements(batches, kReject);
    };
    const std::vector<Acknowledgement> joined{
        {Offset(0), Offset(0), kGap}, {Offset(1), Offset(9), kAccept}
    };
    EXPECT_EQ(
        read({{Offset(0), Offset(2), {0, 1, 1}}, {Offset(3), Offset(9), {1}}}).value(), joined
    );
    EXPECT_FALSE(read({{Offset(-1), Offset(2), {1}}}));
    EXPECT_FALSE(read({{Offset(3), Offset(2), {1}}}));
    EXPECT_FALSE(read({{Offset(0), Offset(2), {}}}));
    EXPECT_FALSE(read({{Offset(0), Offset(INT64_MAX), {1, 1}}}));
    EXPECT_FALSE(read({{Offset(0), Offset(2), {4}}}));
    EXPECT_FALSE(read({{Offset(0), Offset(2), {1}}, {Offset(2), Offset(3), {1}}}));
}

TEST(LogHistory, FindsWhereALogWasTruncated) {
    const auto epochs = [](std::vector<EpochStart> entries) {
        return EpochCache::from(std::move(entries)).value_or(EpochCache{});
    };
    const EpochStart first{LeaderEpoch(1), Offset(0)};
    const EpochStart second{LeaderEpoch(2), Offset(50)};
    const EpochCache old = epochs({first, second});
    EXPECT_EQ(last_epoch_below(old, Offset(0)).epoch, kNoLeaderEpoch);
    EXPECT_EQ(last_epoch_below(old, Offset(50)), first);
    EXPECT_EQ(last_epoch_below(old, Offset(51)), second);
    EXPECT_EQ(common_end(old, Offset(200), second), Offset(200));
    EXPECT_EQ(
        common_end(epochs({first, second, {LeaderEpoch(9), Offset(60)}}), Offset(200), second),
        Offset(60)
    );
    EXPECT_EQ(
        common_end(epochs({first, {LeaderEpoch(9), Offset(40)}}), Offset(200), second), Offset(40)
    );
    EXPECT_EQ(
        common_end(epochs({first, {LeaderEpoch(9), Offset(70)}}), Offset(200), second), Offset(50)
    );
    EXPECT_EQ(common_end(epochs({first}), Offset(70), second), Offset(50));
}

TEST(ShareReset, TakesTheDurationsOfIso8601) {
    const auto age = [](const std::string& text) {
        return parse_share_reset("by_duration:" + text).value_or(ShareReset{.age_ms = -1}).age_ms;
    };
    EXPECT_EQ(age("P1DT2H3M4.5S"), 93'784'500);
    EXPECT_EQ(age("pt90m"), 5'400'000);
    EXPECT_EQ(age("PT0S"), 0);
    for (const char* wrong :
         {"", "P", "PT", "1H", "PT1", "P1H", "PT-1S", "PT1S1M", "P99999999999D"})
        EXPECT_EQ(age(wrong), -1) << wrong;
}

}  // namespace
}  // namespace sealane::broker::queues
