#include "topology/recovery/rejoin_topics.hpp"

#include "topology/recovery/rejoin_acls.hpp"

#include <gtest/gtest.h>

namespace sealane::topology {
namespace {

using Action = RejoinTopic::Action;

Uuid topic_id(std::uint8_t number) {
    Uuid id;
    id.bytes[15] = number;
    return id;
}

Selection selection_of(std::string pattern) {
    Selection selection;
    selection.include.emplace_back().value = std::move(pattern);
    return selection;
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
    return plan_rejoin_topics({{"log", at_old}}, there, shared, selection_of("*")).at(0);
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
    const auto topics = plan_rejoin_topics({{"log", {topic_id(1), 1}}}, {}, {}, selection_of("x*"));
    EXPECT_EQ(topics.at(0).action, Action::kLeave);
    EXPECT_FALSE(topics.at(0).deletes_at_old());
}

identity::AclEntry read_acl(std::string user, std::string topic, bool prefixed = false) {
    return {
        identity::ResourceType::kTopic,
        std::move(topic),
        prefixed ? identity::PatternType::kPrefixed : identity::PatternType::kLiteral,
        "User:" + user,
        "*",
        identity::AclOperation::kRead,
        identity::AclPermission::kAllow
    };
}

TEST(RejoinAcls, OnlyEntriesThatCrossInBothDirectionsAreHandedOver) {
    Link outbound;
    outbound.topics = selection_of("log*");
    outbound.acl_principals = "RULE:^app-(.*)$/a-$1/";
    Link reverse;
    reverse.topics = selection_of("*");
    reverse.acl_principals = "RULE:^a-(.*)$/app-$1/";
    const std::set<identity::AclEntry> at_old{
        read_acl("app-1", "log"),
        read_acl("app-1", "log", true),
        read_acl("app-1", "local"),
        read_acl("auditor", "log")
    };
    EXPECT_EQ(
        acls_of_both_links(at_old, outbound, reverse), std::vector({read_acl("app-1", "log")})
    );
}

}  // namespace
}  // namespace sealane::topology
