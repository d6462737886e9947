#include "broker/queues/share_sessions.hpp"

#include <gtest/gtest.h>

namespace sealane::broker::queues {
namespace {

TopicIdPartition numbered(std::int32_t index) {
    return {Uuid{}, PartitionId(index)};
}

ErrorCode refusal(ShareSessions& sessions, const SessionStep& step) {
    const auto turn = sessions.advance({}, step, 2);
    return turn ? ErrorCode::kNone : turn.error().code();
}

TEST(ShareSessions, EpochsFollowEachOtherOnOneConnection) {
    ShareSessions sessions;
    const SessionKey key{1, "g", "ann"};
    EXPECT_EQ(refusal(sessions, {key, 1}), ErrorCode::kShareSessionNotFound);
    const Holder holder = sessions.advance({}, {key, kOpeningEpoch}, 2).value().holder;
    EXPECT_EQ(refusal(sessions, {key, 2}), ErrorCode::kInvalidShareSessionEpoch);
    EXPECT_EQ(refusal(sessions, {{2, "g", "ann"}, 1}), ErrorCode::kShareSessionNotFound);
    EXPECT_EQ(refusal(sessions, {key, 1}), ErrorCode::kNone);
    EXPECT_EQ(sessions.advance({}, {key, kOpeningEpoch}, 2).value().holder, holder);
    EXPECT_EQ(refusal(sessions, {key, kClosingEpoch}), ErrorCode::kNone);
    EXPECT_FALSE(sessions.is_open(key, holder));
}

TEST(ShareSessions, EachFetchBeginsAtAnotherPartition) {
    ShareSessions sessions;
    const SessionKey key{1, "g", "ann"};
    const auto first_of = [&](const SessionStep& step) {
        return sessions.advance({}, step, 2).value().partitions.front().first;
    };
    EXPECT_EQ(first_of({key, 0, {numbered(0), numbered(1)}}), numbered(0));
    EXPECT_EQ(refusal(sessions, {.key = key, .epoch = 1, .fetches = false}), ErrorCode::kNone);
    EXPECT_EQ(first_of({key, 2}), numbered(1));
    EXPECT_EQ(first_of({key, 3, {}, {numbered(0)}}), numbered(1));
}

TEST(ShareSessions, AreLimitedAndEndWithTheirConnection) {
    ShareSessions sessions;
    SessionStep large{{1, "g", "ann"}};
    for (std::int32_t i = 0; std::cmp_less_equal(i, ShareSessions::kMostPartitionsOfOne); ++i)
        large.added.push_back(numbered(i));
    EXPECT_EQ(refusal(sessions, large), ErrorCode::kShareSessionLimitReached);
    EXPECT_EQ(refusal(sessions, {{1, "g", "ann"}}), ErrorCode::kNone);
    EXPECT_EQ(refusal(sessions, {{2, "g", "bob"}}), ErrorCode::kNone);
    EXPECT_EQ(refusal(sessions, {{3, "g", "eve"}}), ErrorCode::kShareSessionLimitReached);
    EXPECT_EQ(sessions.close_connection(1).size(), 1U);
    EXPECT_EQ(refusal(sessions, {{3, "g", "eve"}}), ErrorCode::kNone);
}

}  // namespace
}  // namespace sealane::broker::queues
