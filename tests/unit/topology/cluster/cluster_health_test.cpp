#include "topology/cluster/cluster_health.hpp"

#include "tests/unit/topology/cluster/state_builder.hpp"

#include <gtest/gtest.h>

namespace sealane::topology {
namespace {

StateBuilder three() {
    StateBuilder cluster;
    cluster.brokers(3);
    cluster.state().access = "--cluster=c";
    cluster.partition("t", 0, ids({1, 2, 3})).partition("t", 1, ids({2, 3, 1}));
    QuorumState quorum;
    quorum.leader = BrokerId(1);
    for (int id = 1; id <= 3; ++id) {
        QuorumNode node;
        node.id = BrokerId(id);
        node.log_end = Offset(100);
        node.last_fetch_ms = node.last_caught_up_ms = 1'000'000;
        quorum.voters.push_back(node);
    }
    cluster.state().quorum = quorum;
    return cluster;
}

std::string kinds(const ClusterHealth& health) {
    std::string text;
    for (const HealthFinding& finding : health.findings)
        text += (text.empty() ? "" : " ") + finding.kind;
    return text;
}

TEST(ClusterHealth, SaysHealthyWhenNothingIsWrong) {
    const auto health = judge_health(three().state());
    EXPECT_EQ(health.verdict, ClusterVerdict::kHealthy);
    EXPECT_TRUE(health.findings.empty());
}

TEST(ClusterHealth, NamesADeclaredBrokerThatHasNeverStarted) {
    ClusterState state = three().state();
    state.declared = ids({1, 2, 3});
    EXPECT_TRUE(judge_health(state).healthy());
    state.declared = ids({1, 2, 3, 4});
    const auto health = judge_health(state);
    EXPECT_EQ(health.verdict, ClusterVerdict::kDegraded);
    ASSERT_EQ(kinds(health), "broker");
    EXPECT_EQ(health.findings[0].what, "broker 4 is in the topology file, but not registered");
}

TEST(ClusterHealth, BlamesAnAdvertisedAddressAndDoesNotAskToStartItsBroker) {
    StateBuilder cluster = three();
    cluster.state().brokers[0].unreachable = "connection refused";
    cluster.state().brokers[1].conditions = {{"wrong-address", "cannot reach broker 1", {}}};
    cluster.at("t", 1).in_sync = ids({2, 3});
    const auto health = judge_health(cluster.state());
    ASSERT_EQ(kinds(health), "wrong-address under-replicated broker");
    EXPECT_TRUE(health.findings[0].next.contains("advertised.listeners"));
    EXPECT_TRUE(health.findings[1].next.starts_with("fix the advertised address"));
}

TEST(ClusterHealth, NamesAStalledBrokerOnceAndDoesNotAskToStartIt) {
    StateBuilder cluster = three();
    const ReportedCondition stalled{"disk-stalled", "broker 1 has a stalled disk", {}};
    cluster.state().brokers[1].conditions = cluster.state().brokers[2].conditions = {stalled};
    EXPECT_EQ(judge_health(cluster.state()).verdict, ClusterVerdict::kUnavailable);
    cluster.state().brokers[0].fenced = true;
    cluster.at("t", 0).leader = BrokerId(2);
    cluster.at("t", 0).in_sync = cluster.at("t", 1).in_sync = ids({2, 3});
    const auto health = judge_health(cluster.state());
    EXPECT_EQ(health.verdict, ClusterVerdict::kDegraded);
    ASSERT_EQ(kinds(health), "disk-stalled under-replicated");
    EXPECT_EQ(health.findings[0].what, stalled.message);
    EXPECT_TRUE(health.findings[1].next.starts_with("fix the storage of running broker 1"));
}

TEST(ClusterHealth, IsDegradedWhileOneBrokerIsAway) {
    StateBuilder cluster = three();
    cluster.state().brokers[2].fenced = true;
    cluster.at("t", 0).in_sync = ids({1, 2});
    cluster.at("t", 1).in_sync = ids({2, 1});
    cluster.state().quorum->voters[2].last_fetch_ms = 900'000;
    const auto health = judge_health(cluster.state());
    EXPECT_EQ(health.verdict, ClusterVerdict::kDegraded);
    EXPECT_EQ(kinds(health), "quorum under-replicated broker");
    EXPECT_EQ(health.under_replicated.size(), 2U);
    EXPECT_EQ(health.fenced, ids({3}));
    EXPECT_NE(
        health.findings[2].next.find("sealane cluster drain 3 --cluster=c"), std::string::npos
    );
    EXPECT_NE(health.findings[0].what.find("losing one more"), std::string::npos);
    cluster.state().declared = ids({1, 2, 3});
    EXPECT_TRUE(judge_health(cluster.state()).findings[2].next.contains("topology apply"));
}

TEST(ClusterHealth, DoesNotGiveTheVoteToAReplacedHost) {
    ClusterState state = three().state();
    state.brokers[1].conditions = {{"missing-vote", "replace the vote", {}}};
    const HealthFinding finding = judge_health(state).findings.at(0);
    EXPECT_FALSE(finding.what.contains("replace the vote"));
    EXPECT_TRUE(finding.next.starts_with("if that host was replaced, stop"));
}

TEST(ClusterHealth, IsUnavailableWhereAcksAllIsRefused) {
    StateBuilder cluster = three();
    cluster.at("t", 0).in_sync = ids({1});
    const auto health = judge_health(cluster.state());
    EXPECT_EQ(health.verdict, ClusterVerdict::kUnavailable);
    EXPECT_EQ(kinds(health), "under-min-isr");
    cluster.at("t", 0).min_in_sync = 1;
    EXPECT_EQ(judge_health(cluster.state()).verdict, ClusterVerdict::kDegraded);
}

TEST(ClusterHealth, OneReplicaNeedsOneInSync) {
    StateBuilder cluster = three();
    cluster.partition("one", 0, ids({1}));
    EXPECT_TRUE(judge_health(cluster.state()).healthy()) << "min.insync.replicas is clamped";
}

TEST(ClusterHealth, NamesPartitionsThatStopWithOneBrokerAndTheCommandThatMendsThem) {
    StateBuilder cluster = three();
    cluster.partition("one", 0, ids({1}));
    auto health = judge_health(cluster.state());
    EXPECT_TRUE(health.healthy()) << "somebody may want it so";
    EXPECT_EQ(kinds(health), "few-replicas");
    EXPECT_NE(
        health.findings[0].next.find("sealane cluster reassign plan --replication-factor=3 "
                                     "--topic=one --to=plan.json --cluster=c"),
        std::string::npos
    );
    cluster.at("one", 0).internal = true;
    EXPECT_EQ(judge_health(cluster.state()).verdict, ClusterVerdict::kDegraded);
    // Two replicas of which one may be away; then both are needed.
    cluster.at("one", 0).replicas = cluster.at("one", 0).in_sync = ids({1, 2});
    cluster.at("one", 0).min_in_sync = 1;
    EXPECT_TRUE(judge_health(cluster.state()).findings.empty());
    cluster.at("one", 0).min_in_sync = 2;
    EXPECT_EQ(kinds(judge_health(cluster.state())), "few-replicas");
    // More are on their way.
    cluster.at("one", 0).replicas = ids({1, 2, 3});
    cluster.at("one", 0).adding = ids({3});
    EXPECT_TRUE(judge_health(cluster.state()).findings.empty());
}

TEST(ClusterHealth, ASingleBrokerHasNowhereToCopyTo) {
    StateBuilder cluster;
    cluster.brokers(1);
    cluster.partition("t", 0, ids({1}));
    EXPECT_TRUE(judge_health(cluster.state()).findings.empty());
}

TEST(ClusterHealth, PutsTheWorstFirst) {
    StateBuilder cluster = three();
    cluster.at("t", 0).in_sync = ids({1, 2});
    cluster.at("t", 1).leader = kNoBroker;
    const auto health = judge_health(cluster.state());
    EXPECT_EQ(health.verdict, ClusterVerdict::kUnavailable);
    EXPECT_EQ(kinds(health), "leaderless under-replicated");
    EXPECT_EQ(health.leaderless, std::vector{named("t", 1)});
}

TEST(ClusterHealth, AMoveUnderWayIsNoFault) {
    StateBuilder cluster = three();
    cluster.broker(4);
    ClusterPartition& partition = cluster.at("t", 0);
    partition.replicas = ids({1, 2, 4, 3});
    partition.adding = ids({4});
    partition.removing = ids({3});
    const auto health = judge_health(cluster.state());
    EXPECT_TRUE(health.healthy());
    EXPECT_EQ(health.moving, 1);
}

TEST(ClusterHealth, NoticesALostQuorumAndOneThatIsNotTold) {
    StateBuilder cluster = three();
    cluster.state().quorum.reset();
    EXPECT_TRUE(judge_health(cluster.state()).healthy()) << "older clusters have none to tell of";
    cluster.state().quorum_error = "timed out";
    const auto health = judge_health(cluster.state());
    EXPECT_EQ(health.verdict, ClusterVerdict::kUnavailable);
    EXPECT_NE(health.findings[0].what.find("timed out"), std::string::npos);
}

TEST(ClusterHealth, MissesBrokersThatHoldReplicasAndAreNotRegistered) {
    StateBuilder cluster = three();
    cluster.state().brokers.pop_back();
    cluster.at("t", 0).in_sync = cluster.at("t", 1).in_sync = ids({1, 2});
    const auto health = judge_health(cluster.state());
    EXPECT_EQ(kinds(health), "under-replicated broker");
    EXPECT_NE(health.findings[1].what.find("is not registered"), std::string::npos);
}

TEST(ClusterHealth, AVoterOfUnknownTimesIsNotCalledSilent) {
    StateBuilder cluster = three();
    for (QuorumNode& node : cluster.state().quorum->voters)
        node.last_fetch_ms = node.last_caught_up_ms = -1;
    EXPECT_TRUE(judge_health(cluster.state()).healthy());
}

TEST(ClusterHealth, NamesAFullDiskAsTheCauseAndDoesNotAskToStartRunningBrokers) {
    StateBuilder cluster = three();
    cluster.state().brokers[2].conditions = {{"disk-full", "the disk of /data is full"}};
    cluster.at("t", 0).in_sync = ids({1, 2});
    auto health = judge_health(cluster.state());
    EXPECT_EQ(health.verdict, ClusterVerdict::kDegraded);
    EXPECT_EQ(kinds(health), "disk-full under-replicated");
    EXPECT_EQ(health.findings[0].what, "broker 3: the disk of /data is full");
    EXPECT_TRUE(health.findings[1].next.starts_with("fix the storage of running broker 3; "));

    cluster.state().brokers[0].conditions = cluster.state().brokers[2].conditions;
    health = judge_health(cluster.state());
    EXPECT_EQ(health.verdict, ClusterVerdict::kUnavailable) << "broker 1 leads a partition";

    cluster.state().standby_of = "orders";
    const std::string advice = judge_health(cluster.state()).findings[0].next;
    EXPECT_TRUE(advice.contains("at the primary of pair orders") && !advice.contains("topic set"))
        << advice;
}

TEST(ClusterHealth, TellsStoppedBrokersFromThoseThatCatchUp) {
    StateBuilder cluster = three();
    cluster.state().brokers[1].fenced = true;
    cluster.at("t", 0).in_sync = ids({1});
    EXPECT_EQ(
        judge_health(cluster.state()).findings[0].next,
        "start broker 2; wait for running broker 3 to catch up; see: sealane cluster brokers "
        "--cluster=c"
    );
}

TEST(ClusterHealth, DoesNotAdviseWaitingIfNoReplicaMayLead) {
    StateBuilder cluster = three();
    cluster.at("t", 0).leader = kNoBroker;
    cluster.at("t", 0).in_sync = {};
    const std::string advice = judge_health(cluster.state()).findings[0].next;
    EXPECT_TRUE(advice.contains("elect --unclean")) << advice;
    EXPECT_FALSE(advice.contains("wait")) << advice;
}

TEST(ClusterHealth, AnOfflineLogIsUnavailableWhereItLeads) {
    StateBuilder cluster = three();
    cluster.state().brokers[0].conditions = {{"log-offline", "IO: sync failed", {named("t", 1)}}};
    EXPECT_EQ(judge_health(cluster.state()).verdict, ClusterVerdict::kDegraded);
    cluster.state().brokers[0].conditions[0].partitions = {named("t", 0)};
    EXPECT_EQ(judge_health(cluster.state()).verdict, ClusterVerdict::kUnavailable);
}

TEST(ClusterHealth, WarnsWithoutChangingTheVerdict) {
    StateBuilder cluster = three();
    cluster.state().brokers[0].conditions = {
        {"disk-filling", "full in 3 h"}, {"future-timestamp", "100 h ahead", {named("t", 0)}}
    };
    const auto health = judge_health(cluster.state());
    EXPECT_TRUE(health.healthy());
    EXPECT_EQ(kinds(health), "disk-filling future-timestamp");
}

TEST(ClusterHealth, SaturationIsAWarningWithAdvice) {
    StateBuilder cluster = three();
    cluster.state().brokers[0].conditions = {
        {"disk-saturated", "slow"}, {"shard-saturated", "busy"}
    };
    const auto health = judge_health(cluster.state());
    EXPECT_TRUE(health.healthy());
    ASSERT_EQ(kinds(health), "disk-saturated shard-saturated");
    EXPECT_TRUE(health.findings[0].next.contains("IOPS"));
    EXPECT_TRUE(health.findings[1].next.contains("add cores or brokers"));
}

TEST(ClusterHealth, TheConditionsOfATierHaveAdvice) {
    for (const char* const kind : {"tier-unreachable", "tier-behind", "tier-damaged"}) {
        StateBuilder cluster = three();
        cluster.state().brokers[0].conditions = {{kind, "cause"}};
        const auto health = judge_health(cluster.state());
        EXPECT_EQ(health.verdict, ClusterVerdict::kDegraded);
        ASSERT_EQ(kinds(health), kind);
        EXPECT_NE(health.findings[0].next, "");
    }
}

TEST(ClusterHealth, WhatIsNotKnownIsNotHealthy) {
    StateBuilder cluster = three();
    cluster.state().brokers[0].conditions = {{"of-a-newer-broker", "something"}};
    cluster.state().brokers[1].unreachable = "CONNECTION_REFUSED";
    const auto health = judge_health(cluster.state());
    EXPECT_EQ(health.verdict, ClusterVerdict::kDegraded);
    EXPECT_EQ(kinds(health), "of-a-newer-broker broker");
}

}  // namespace
}  // namespace sealane::topology
