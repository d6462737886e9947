// What a rejoin does with each topic, and which offsets it saves.

#include "common/failover/rejoin_plan.hpp"

#include <gtest/gtest.h>

namespace sealane::failover {
namespace {

using Action = RejoinTopic::Action;

Uuid topic_id(std::uint8_t number) {
    Uuid id;
    id.bytes[15] = number;
    return id;
}

// The topic has id 1 at the link's source and id 2 at its target, which took over at offset 7.
SharedTopics one_shared_topic(bool target_is_old = false, const Uuid& at_target = topic_id(2)) {
    return shared_topics(
        {{"log", topic_id(1), "log"}},
        {{"log", PartitionId(0), Offset(7), at_target}},
        target_is_old
    );
}

RejoinTopic planned(
    TopicShape at_old, std::optional<TopicShape> at_new, const SharedTopics& shared
) {
    TopicShapes there;
    if (at_new) there["log"] = *at_new;
    return plan_rejoin_topics(
               {{"log", at_old}}, there, shared, [](const auto&) { return true; }
    ).at(0);
}

TEST(RejoinTopics, ASharedTopicIsTruncatedAndLaterPartitionsHaveNoHistory) {
    const RejoinTopic topic = planned({topic_id(1), 2}, {{topic_id(2), 1}}, one_shared_topic());
    EXPECT_EQ(topic.action, Action::kTruncate);
    EXPECT_TRUE(topic.grows_at_new());
    EXPECT_EQ(topic.common.at(0).end_offset, Offset(7));
    EXPECT_EQ(topic.common.at(1).end_offset, Offset(0));
    EXPECT_FALSE(planned({topic_id(1), 1}, {{topic_id(2), 3}}, one_shared_topic()).grows_at_new());
}

TEST(RejoinTopics, OnlyTheTailOfATopicThatTheNewPrimaryDeletedIsSalvaged) {
    const RejoinTopic deleted = planned({topic_id(1), 1}, std::nullopt, one_shared_topic());
    EXPECT_EQ(deleted.action, Action::kDelete);
    EXPECT_EQ(deleted.common.at(0).end_offset, Offset(7));
    const RejoinTopic recreated = planned({topic_id(1), 1}, {{topic_id(9), 1}}, one_shared_topic());
    EXPECT_EQ(recreated.action, Action::kReplace);
    EXPECT_EQ(recreated.common.at(0).end_offset, Offset(7));
}

TEST(RejoinTopics, ATopicThatTheNewPrimaryNeverHadIsSalvagedInFull) {
    const RejoinTopic recreated = planned({topic_id(9), 1}, {{topic_id(2), 1}}, one_shared_topic());
    EXPECT_EQ(recreated.action, Action::kReplace);
    EXPECT_EQ(recreated.common.at(0).end_offset, Offset(0));
    EXPECT_EQ(planned({topic_id(1), 1}, std::nullopt, {}).action, Action::kCreate);
    EXPECT_EQ(planned({topic_id(1), 1}, {{topic_id(2), 1}}, {}).action, Action::kReplace);
}

TEST(RejoinTopics, AnAbandonedTargetIsTheOldPrimary) {
    const SharedTopics shared = one_shared_topic(true);
    EXPECT_EQ(planned({topic_id(2), 1}, {{topic_id(1), 1}}, shared).action, Action::kTruncate);
    EXPECT_EQ(planned({topic_id(1), 1}, {{topic_id(2), 1}}, shared).action, Action::kReplace);
}

TEST(RejoinTopics, AnIdThatAnEarlierVersionDidNotRecordIsNoReasonToDelete) {
    const SharedTopics shared = one_shared_topic(false, Uuid{});
    EXPECT_EQ(planned({topic_id(1), 1}, {{topic_id(2), 1}}, shared).action, Action::kTruncate);
}

TEST(RejoinTopics, ATopicOutsideTheReverseLinkIsLeftAlone) {
    const auto topics =
        plan_rejoin_topics({{"log", {topic_id(1), 1}}}, {}, {}, [](const auto&) { return false; });
    EXPECT_EQ(topics.at(0).action, Action::kLeave);
    EXPECT_FALSE(topics.at(0).deletes_at_old());
}

TEST(MissingOffsets, AreExactlyThoseThatOnlyTheOldPrimaryHolds) {
    std::vector<std::pair<Offset, Offset>> logs;
    for (int from = 0; from < 5; ++from)
        for (int to = from; to < 5; ++to) logs.emplace_back(Offset(from), Offset(to));
    for (const auto& [start, end] : logs) {
        for (const auto& [new_start, new_end] : logs) {
            const MissingOffsets missing = missing_offsets(
                start, end, {"log", PartitionId(0), new_end, {}, kNoOffset, new_start}
            );
            for (int i = 0; i < 5; ++i) {
                const auto is_in = [at = Offset(i)](Offset from, Offset to) {
                    return from <= at && at < to;
                };
                EXPECT_EQ(
                    is_in(missing.head_from, missing.head_to) ||
                        is_in(missing.tail_from, missing.tail_to),
                    is_in(start, end) && !is_in(new_start, new_end)
                );
            }
        }
    }
}

}  // namespace
}  // namespace sealane::failover
