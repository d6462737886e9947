#include "broker/stepdown/demotion_rule.hpp"

#include "broker/metadata/demoted_brokers.hpp"
#include "tests/unit/broker/metadata/cluster_image.hpp"
#include "tests/unit/broker/stepdown/healthy_nodes.hpp"

#include <gtest/gtest.h>

namespace sealane::broker {
namespace {

class Demotion : public testing::Test {
 protected:
    Demotion() {
        cluster_.add_brokers(1, 3);
        cluster_.create("orders", {ids({1, 2, 3})});
    }
    // Returns the number of records that the rule wrote.
    std::size_t run_for(Duration time) {
        std::size_t count = 0;
        for (const Instant end = now_ + time; now_ < end;) {
            now_ = now_ + 500ms;
            const Records records =
                rule_.decide(now_, cluster_.image, cluster_.policy, Reachability(nodes_));
            cluster_.apply(records);
            count += records.size();
        }
        return count;
    }
    void block(const BrokerIds& sources, const BrokerIds& targets) {
        for (const BrokerId from : sources) {
            BrokerIds& unreachable = node_of(nodes_, from.value).status->unreachable;
            unreachable = joined(unreachable, without(targets, {from}));
        }
    }
    std::int32_t leader(const std::string& topic = "orders") {
        return cluster_.at(topic).leader.value;
    }
    std::string cause() { return demotion_cause(cluster_.image, BrokerId(1)).value_or(""); }

    ClusterImage cluster_;
    NodeViews nodes_ = healthy_nodes(3);
    DemotionRule rule_;
    Instant now_;
};

TEST_F(Demotion, AnUnreachableLeaderStaysAFollowerUntilItHasRecovered) {
    block(ids({2, 3}), ids({1}));
    EXPECT_EQ(run_for(2s), 0U);
    run_for(1s);
    EXPECT_EQ(leader(), 2);
    EXPECT_EQ(cause(), "brokers 2, 3 cannot reach its inter-broker listener");
    ASSERT_EQ(cluster_.set_isr("orders", {1, 2, 3}), ErrorCode::kNone);
    rule_ = DemotionRule();  // another controller
    EXPECT_EQ(run_for(1min), 0U);
    nodes_ = healthy_nodes(3);
    run_for(5s);
    EXPECT_EQ(cluster_.elect("orders", 0).error_code, ErrorCode::kPreferredLeaderNotAvailable);
    run_for(1s);
    EXPECT_EQ(cluster_.elect("orders", 0).error_code, ErrorCode::kNone);
}

TEST_F(Demotion, ABrokerThatCannotConnectIsDemotedAndItsTargetsAreNot) {
    block(ids({1}), ids({2, 3}));
    EXPECT_EQ(run_for(1min), 2U);
    EXPECT_EQ(cause(), "it cannot reach brokers 2, 3");
    EXPECT_EQ(leader(), 2);
}

TEST_F(Demotion, AnEligibleReplicaTakesOverAfterTheIsrHasShrunk) {
    ASSERT_EQ(cluster_.set_isr("orders", {1, 3}), ErrorCode::kNone);
    ASSERT_EQ(cluster_.set_isr("orders", {1}), ErrorCode::kNone);
    block(ids({2, 3}), ids({1}));
    run_for(3s);
    EXPECT_EQ(leader(), 3);
}

TEST_F(Demotion, TheOnlyCompleteReplicaKeepsLeading) {
    cluster_.create("logs", {ids({1})});
    cluster_.configure("orders", "min.insync.replicas", "1");
    cluster_.configure("orders", "unclean.leader.election.enable", "true");
    ASSERT_EQ(cluster_.set_isr("orders", {1}), ErrorCode::kNone);
    block(ids({2, 3}), ids({1}));
    EXPECT_EQ(run_for(1min), 1U);
    EXPECT_EQ(leader(), 1);
    EXPECT_EQ(leader("logs"), 1);
}

TEST_F(Demotion, OfTwoBrokersThatCannotConnectOnlyOneLeads) {
    cluster_.create("logs", {ids({2, 3, 1})});
    block(ids({1, 2}), ids({1, 2}));
    EXPECT_EQ(run_for(1min), 2U);
    EXPECT_EQ(leader(), 1);
    EXPECT_EQ(leader("logs"), 3);
}

TEST_F(Demotion, TheTargetOfOneFailingConnectionIsDemotedBecauseItCanStillFollow) {
    block(ids({2}), ids({1}));
    EXPECT_EQ(run_for(1min), 2U);
    EXPECT_EQ(cause(), "broker 2 cannot reach its inter-broker listener");
    EXPECT_EQ(leader(), 2);
}

TEST_F(Demotion, NothingMovesIfAllConnectionsFail) {
    block(ids({1, 2, 3}), ids({1, 2, 3}));
    EXPECT_EQ(run_for(1min), 0U);
}

TEST_F(Demotion, ASlowOrSilentBrokerIsLeftToTheOtherRules) {
    block(ids({2, 3}), ids({1}));
    nodes_.self.status->disk_wait_ms = 2000;
    EXPECT_EQ(run_for(1min), 0U);
    nodes_.self.status.reset();
    EXPECT_EQ(run_for(1min), 0U);
}

TEST_F(Demotion, OfTwoRemainingBrokersTheReachableOneLeads) {
    cluster_.fence(2);
    node_of(nodes_, 2).is_active_broker = false;
    block(ids({3}), ids({1}));
    run_for(3s);
    EXPECT_EQ(leader(), 3);
}

TEST_F(Demotion, InASplitEachPartitionIsLedWhereMostOfItsReplicasAre) {
    cluster_.add_brokers(4, 5);
    nodes_ = healthy_nodes(5);
    cluster_.create("logs", {ids({1, 3, 4})});
    cluster_.create("events", {ids({3, 1, 2})});
    block(ids({1, 2}), ids({3, 4, 5}));
    block(ids({3, 4, 5}), ids({1, 2}));
    run_for(3s);
    EXPECT_EQ(leader(), 1);
    EXPECT_EQ(leader("logs"), 3);
    EXPECT_EQ(leader("events"), 1);
    EXPECT_EQ(run_for(1min), 0U);
}

}  // namespace
}  // namespace sealane::broker
