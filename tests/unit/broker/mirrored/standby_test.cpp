// One primary for each name: fences by scope, and which topics a standby lets clients create.
#include "broker/mirrored/standby.hpp"

#include "broker/mirrored/rejoin.hpp"
#include "tests/unit/broker/metadata/cluster_image.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace sealane::broker {
namespace {

using Names = std::vector<std::string>;

kafka::TopicScope scope_of(std::string include, Names exclude = {}) {
    return {{{{std::move(include)}, std::move(exclude)}}};
}

// Cluster a, which has the topic "orders". The other cluster is b.
class OnePrimary : public ::testing::Test {
 protected:
    OnePrimary() {
        cluster.add_brokers(1, 1);
        orders = create("orders");
    }
    Uuid create(const std::string& name) { return cluster.create(name, {ids({1})}); }

    // What b reports when it has taken over.
    Names fence(const kafka::TopicScope& scope, std::int32_t epoch = 1) {
        kafka::AlterMirrorLinkRequest request;
        request.link_name = "a->b";
        request.operation = kafka::kLinkFence;
        request.authority_epoch = epoch;
        request.writer_cluster_id = epoch % 2 != 0 ? "b" : "a";
        request.topics = {{"orders", orders, "orders"}};
        request.scope = scope;
        const LinkDecision decision = decide_fence(cluster.image, request, "a");
        cluster.apply(decision.records);
        Names names;
        for (const auto& topic : decision.answer.fenced) names.push_back(topic.source_topic);
        return names;
    }
    LinkState store_link_from_b(std::int8_t state, const Names& pinned) {
        LinkState link;
        link.name = "b->a";
        link.state = state;
        link.source_cluster_id = "b";
        link.scope = scope_of("*");
        for (const std::string& name : pinned) {
            link.topics.push_back({name, uuid_of(2, 2), name});
            if (const auto topic = cluster.image.topic(name))
                link.ends.push_back({name, PartitionId(0), Offset(0), topic->id});
        }
        cluster.apply(Records{*record_of(link)});
        return link;
    }
    bool is_fenced(const std::string& name) const {
        return FenceTable::of(cluster.image).link_over(cluster.image.topic(name)->id) != nullptr;
    }
    bool may_create(std::string_view name) { return guard.check(cluster.image, name).has_value(); }

    ClusterImage cluster;
    CreationGuard guard;
    Uuid orders;
};

TEST_F(OnePrimary, AFenceCoversTopicsThatTheTargetNeverHeardOf) {
    for (const char* name : {"late", "private", "salvage.orders", "__notes"}) create(name);
    EXPECT_EQ(fence(scope_of("*", {"private"})), Names({"late", "orders"}));
    EXPECT_TRUE(is_fenced("late"));
    EXPECT_FALSE(may_create("later"));
    EXPECT_TRUE(may_create("salvage.late"));
    EXPECT_EQ(fence(scope_of("*", {"private"})), Names({"late", "orders"})) << "repeated";
}

TEST_F(OnePrimary, AFenceOfAnOlderProgramGetsItsScopeLater) {
    create("late");
    EXPECT_EQ(fence({}), Names({"orders"}));
    EXPECT_TRUE(may_create("later"));
    EXPECT_EQ(fence(scope_of("*")), Names({"late", "orders"}));
    EXPECT_FALSE(may_create("later"));
}

TEST_F(OnePrimary, FailbackLiftsTheScopeAndALateRequestDoesNotRestoreIt) {
    fence(scope_of("*"));
    const LinkState link = store_link_from_b(kafka::kLinkPromoted, {"orders"});
    cluster.apply(lift_fences(cluster.image, link));
    fence(scope_of("*"));
    EXPECT_FALSE(is_fenced("orders"));
    EXPECT_TRUE(may_create("later"));
}

TEST_F(OnePrimary, FailbackLiftsTheScopeWhenNoFencedTopicIsLeft) {
    fence(scope_of("*"));
    cluster.apply(delete_topic(cluster.image, orders));
    create("new");
    cluster.apply(lift_fences(cluster.image, store_link_from_b(kafka::kLinkPromoted, {"new"})));
    EXPECT_TRUE(may_create("later"));
    EXPECT_TRUE(FenceTable::of(cluster.image).fences().at("a->b").topics.empty());
}

TEST_F(OnePrimary, AClusterWithNewDisksIsNotFencedByTheFailoverBeforeItsFailback) {
    store_link_from_b(kafka::kLinkPromoted, {"orders"});
    orders = uuid_of(3, 3);  // its id on the lost disks
    fence(scope_of("*"));
    EXPECT_FALSE(is_fenced("orders"));
    EXPECT_TRUE(may_create("later"));
}

TEST_F(OnePrimary, AbandoningTheTargetOrReleasingTheLinkLiftsTheScope) {
    fence(scope_of("*"));
    fence(scope_of("*"), 2);
    EXPECT_TRUE(may_create("later"));
    fence(scope_of("*"), 3);
    EXPECT_FALSE(may_create("later"));
    cluster.apply(release_scope(cluster.image, "a->b"));
    EXPECT_TRUE(may_create("later"));
    EXPECT_TRUE(is_fenced("orders"));
}

TEST_F(OnePrimary, ARejoinWithoutTopicsIsRefusedAtThePrimary) {
    kafka::AlterMirrorLinkRequest request;
    request.link_name = "b->a";
    const LinkState link = store_link_from_b(kafka::kLinkPromoted, {"orders"});
    create("late");
    fence(scope_of("*"));
    EXPECT_EQ(decide_rejoin(cluster.image, request).answer.error_code, ErrorCode::kNone);
    cluster.apply(lift_fences(cluster.image, link));
    EXPECT_EQ(decide_rejoin(cluster.image, request).answer.error_code, ErrorCode::kInvalidRequest);
}

TEST_F(OnePrimary, AStandbyRefusesNamesThatBothDirectionsCover) {
    const LinkState link = store_link_from_b(kafka::kLinkRunning, {"bills.pinned"});
    EXPECT_TRUE(may_create("bills.new")) << "the target of a link without a reverse link";
    kafka::AlterMirrorLinkRequest request;
    request.reverse_scopes = {scope_of("bills.*")};
    cluster.apply(stand_by(link, request).records);
    const Status refused = guard.check(cluster.image, "bills.new");
    ASSERT_FALSE(refused);
    EXPECT_EQ(refused.error().code(), ErrorCode::kPolicyViolation);
    EXPECT_THAT(refused.error().detail(), ::testing::HasSubstr("standby of link b->a"));
    EXPECT_TRUE(may_create("bills.pinned"));
    EXPECT_TRUE(may_create("local"));
    LinkState promoted = *LinkTable::of(cluster.image).find("b->a");
    promoted.state = kafka::kLinkPromoted;
    cluster.apply(Records{*record_of(promoted)});
    EXPECT_TRUE(may_create("bills.new"));
}

}  // namespace
}  // namespace sealane::broker
