// One primary for each name: fences by scope, and which topics a standby lets clients create.
#include "broker/failover/standby.hpp"

#include "broker/failover/hold.hpp"
#include "broker/failover/rejoin.hpp"
#include "broker/metadata/producer_id_blocks.hpp"
#include "broker/metadata/retired_topic_ids.hpp"
#include "broker/metadata/set_aside_topics.hpp"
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
        request.ends = {{"orders", PartitionId(0), failover_at}};
        request.ends.front().leader_epoch = failover_epoch;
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
            const auto topic = cluster.image.topic(name);
            if (topic == nullptr) continue;
            link.ends.push_back({name, PartitionId(0), failback_at, topic->id});
            link.ends.back().leader_epoch = failback_epoch;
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
    Offset failover_at{0};  // where b's own records begin
    Offset failback_at{0};
    LeaderEpoch failover_epoch = kNoLeaderEpoch;
    LeaderEpoch failback_epoch = kNoLeaderEpoch;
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

TEST_F(OnePrimary, NorIsItFencedWhenItsNewCopiesHaveTheOldIds) {
    failover_at = Offset(10);
    failback_at = Offset(20);
    failover_epoch = LeaderEpoch(65'536);
    failback_epoch = LeaderEpoch(131'072);
    store_link_from_b(kafka::kLinkPromoted, {"orders"});
    fence(scope_of("*"));
    fence(scope_of("*"));
    EXPECT_FALSE(is_fenced("orders"));
    EXPECT_TRUE(may_create("later"));
    fence(scope_of("*"), 3);
    EXPECT_TRUE(is_fenced("orders")) << "the next failover";
}

TEST_F(OnePrimary, AFailoverToAnIncompleteCopyFencesItsSource) {
    failback_at = Offset(20);
    failover_at = Offset(10);
    store_link_from_b(kafka::kLinkPromoted, {"orders"});
    kafka::AlterMirrorLinkRequest hold;
    hold.link_name = "a->b";
    hold.operation = kafka::kLinkHold;
    hold.holds = {
        {"a->b", "orders", orders, {{.partition_index = PartitionId(0), .carried = Offset(10)}}}
    };
    cluster.apply(decide_hold(cluster.image, hold).records);
    fence(scope_of("*"));
    EXPECT_TRUE(is_fenced("orders"));
}

TEST_F(OnePrimary, AFailoverRightAfterARejoinFencesTheSourceBeforeItHasAHold) {
    failback_at = Offset(20);
    failback_epoch = LeaderEpoch(65'536);
    failover_at = Offset(10);  // the rejoin has truncated b below a's takeover
    failover_epoch = LeaderEpoch(262'144);
    store_link_from_b(kafka::kLinkPromoted, {"orders"});
    fence(scope_of("*"));
    EXPECT_TRUE(is_fenced("orders"));
}

TEST_F(OnePrimary, ACopyTakesTheIdOfItsSourceTopicOnce) {
    cluster.apply(keep_producer_ids_apart(cluster.image, "a"));
    store_link_from_b(kafka::kLinkRunning, {"bills"});
    EXPECT_EQ(guard.id_of_copy(cluster.image, "other"), std::nullopt);
    NewTopic copy;
    copy.name = "bills";
    copy.id = guard.id_of_copy(cluster.image, "bills").value();
    EXPECT_EQ(copy.id, uuid_of(2, 2));
    cluster.apply(create_topic(cluster.image, cluster.policy, cluster.rng, copy));
    cluster.apply(delete_topic(cluster.image, copy.id));
    EXPECT_EQ(guard.id_of_copy(cluster.image, "bills"), std::nullopt);
}

TEST_F(OnePrimary, OnlyTheNewestRetiredTopicIdsAreKept) {
    const auto id_of = [](std::size_t number) {
        Uuid id = uuid_of(5, static_cast<std::uint8_t>(number));
        id.bytes[7] = static_cast<std::uint8_t>(number >> 8U);
        return id;
    };
    const auto retire = [this](const Uuid& id) {
        Records records;
        retire_topic_id(records, cluster.image, id);
        cluster.apply(records);
    };
    retire(id_of(0));
    EXPECT_TRUE(is_unused_topic_id(cluster.image, id_of(0))) << "a cluster without links";
    fence(scope_of("*"));
    const auto mark = [this](const std::string& name, const Uuid& id) {
        TopicState topic;
        topic.name = name;
        topic.id = id;
        cluster.apply(Records{set_aside_mark(topic)});
    };
    mark("oldest", id_of(kMaxRetiredTopicIds));
    mark("second", id_of(kMaxRetiredTopicIds - 1));
    for (std::size_t i = 0; i <= kMaxRetiredTopicIds; ++i) retire(id_of(kMaxRetiredTopicIds - i));
    EXPECT_FALSE(has_set_aside_mark(cluster.image, "oldest", id_of(kMaxRetiredTopicIds)));
    EXPECT_TRUE(has_set_aside_mark(cluster.image, "second", id_of(kMaxRetiredTopicIds - 1)));
    EXPECT_TRUE(is_unused_topic_id(cluster.image, id_of(kMaxRetiredTopicIds)));
    EXPECT_FALSE(is_unused_topic_id(cluster.image, id_of(kMaxRetiredTopicIds - 1)));
    EXPECT_FALSE(is_unused_topic_id(cluster.image, id_of(0)));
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
