#include "common/link/kafka_roles.hpp"

#include "common/link/kafka_fence.hpp"

#include <gtest/gtest.h>

namespace sealane::client {
namespace {

class KafkaRolesTest : public testing::Test {
 public:
    Result<kafka::AlterMirrorLinkResponse> order(std::int8_t operation, std::int32_t epoch = 0) {
        kafka::AlterMirrorLinkRequest request;
        request.link_name = operation == kafka::kLinkFence ? "out" : "in";
        request.operation = operation;
        request.authority_epoch = epoch;
        request.source_cluster_id = request.writer_cluster_id = "other";
        request.takes_authority = true;
        request.scope.patterns = {{{"orders*"}, {}}};
        request.reverse_scopes = {request.scope};
        request.topics = {{"orders", id, "orders"}};
        return apply_order(roles, facts, request);
    }
    [[nodiscard]] bool is_closed() const {
        return roles.closed_topics(facts.topics).contains("orders");
    }

    Uuid id = *Uuid::parse("AQIDBAUGBwgJCgsMDQ4PEA");
    KafkaFacts facts{"own", {{"orders", {id, 1}}}};
    KafkaRoles roles;
};

TEST_F(KafkaRolesTest, OnlyAnUnusedTopicBecomesAReplica) {
    ASSERT_TRUE(order(kafka::kLinkUpsert));
    EXPECT_EQ(
        order(kafka::kLinkPinTopics)->topics.at(0).error_code, ErrorCode::kTopicAlreadyExists
    );
    EXPECT_FALSE(is_closed());
    facts.unused = {"orders"};
    EXPECT_EQ(order(kafka::kLinkPinTopics)->topics.at(0).error_code, ErrorCode::kNone);
    EXPECT_TRUE(is_closed());
}

TEST_F(KafkaRolesTest, AStandbyFencesNewMatchingTopicsButNotThoseThatWereInUse) {
    ASSERT_TRUE(order(kafka::kLinkUpsert));
    ASSERT_TRUE(order(kafka::kLinkStandBy));
    facts.topics["orders.new"] =
        facts.topics["other"] = {*Uuid::parse("BQYHCAkKCwwNDg8QERITFA"), 1};
    ASSERT_TRUE(order(kafka::kLinkStandBy));
    EXPECT_EQ(roles.closed_topics(facts.topics), std::set<std::string>{"orders.new"});
    ASSERT_TRUE(order(kafka::kLinkPromote));
    seal_link(roles, *roles.find("in"));
    EXPECT_TRUE(roles.closed_topics(facts.topics).empty());
}

TEST_F(KafkaRolesTest, ARejoinNeedsAFenceAndHappensOnce) {
    EXPECT_FALSE(order(kafka::kLinkRejoin));
    ASSERT_TRUE(order(kafka::kLinkFence, 1));
    EXPECT_TRUE(order(kafka::kLinkRejoin));
    EXPECT_FALSE(order(kafka::kLinkRejoin));
}

TEST_F(KafkaRolesTest, AFailbackOpensWhenSealedAndIgnoresTheOldFence) {
    ASSERT_TRUE(order(kafka::kLinkFence, 1));
    ASSERT_TRUE(order(kafka::kLinkRejoin));
    ASSERT_TRUE(order(kafka::kLinkPromote));
    EXPECT_TRUE(is_closed());
    seal_link(roles, *roles.find("in"));
    ASSERT_TRUE(open_link(roles, *roles.find("in")));
    ASSERT_TRUE(order(kafka::kLinkFence, 1));
    EXPECT_FALSE(is_closed());
    ASSERT_TRUE(order(kafka::kLinkFence, 3));
    EXPECT_TRUE(is_closed());
}

TEST(KafkaFence, DeniesEachWriterButTheMirrorAndNamesWhatItCannotFence) {
    using enum identity::PatternType;
    const auto writes = [](const char* principal, const char* name, identity::PatternType type) {
        return AclEntry{
            identity::ResourceType::kTopic,
            name,
            type,
            principal,
            "*",
            identity::AclOperation::kAll,
            identity::AclPermission::kAllow
        };
    };
    const std::set acls{
        writes("User:a", "or", kPrefixed),
        writes("User:b", "or", kLiteral),
        writes("User:mirror", "orders", kLiteral),
        writes("User:*", "logs", kLiteral)
    };
    const FencePlan plan = plan_fence(acls, {"logs", "orders", "prices"}, "User:mirror");
    EXPECT_EQ(plan.denials, (std::set<WriteDenial>{WriteDenial{"orders", "User:a"}}));
    EXPECT_EQ(plan.open_to_all, "logs");
    EXPECT_EQ(plan.without_acls, "prices");
}

}  // namespace
}  // namespace sealane::client
