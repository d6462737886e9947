// Which log wins an election, how long the controller waits, and what it notes about the losers.

#include "broker/metadata/feature_decisions.hpp"
#include "tests/unit/broker/metadata/cluster_image.hpp"

namespace sealane::broker {
namespace {

class LogElection : public testing::Test, public ClusterImage {
 protected:
    using Epochs = std::vector<std::pair<std::int32_t, std::int64_t>>;  // each with its end

    LogElection() {
        for (const std::int32_t id : {1, 2, 3}) restart(id);
        create("t", {ids({1, 2, 3})});
    }
    void restart(std::int32_t id, BrokerEpoch previous = kNoBrokerEpoch) {
        auto request = start_of(id, 0, previous);
        request.features.push_back({std::string(kLogReportsFeature), 0, 1});
        register_broker(request);
        unfence(id);
    }
    // Leaves brokers 1 and 2 eligible.
    void stop_all() {
        for (const std::int32_t id : {3, 2, 1}) fence(id);
    }
    ElectionPartition partition() {
        rules_ = rules_of(policy, *image.topic("t"));
        return {*image.topic("t"), rules_, PartitionId(0), at("t")};
    }
    void report(
        std::int32_t id,
        const Epochs& epochs,
        std::int64_t committed = 0,
        std::int64_t uncommitted = -1
    ) {
        kafka::ReportReplicaLogsRequest request{
            BrokerId(id), image.broker(BrokerId(id))->epoch, {}
        };
        auto& log = request.logs.emplace_back();
        log.topic_id = image.topic("t")->id;
        log.leader_epoch = at("t").leader_epoch;
        for (const auto& [epoch, end] : epochs)
            log.epochs.push_back({LeaderEpoch(epoch), Offset(end)});
        log.end = epochs.empty() ? Offset(0) : log.epochs.back().end;
        log.committed = Offset(committed);
        log.condition = std::to_underlying(condition_);
        log.uncommitted = uncommitted < 0 ? log.end : Offset(uncommitted);
        reports_.add(image, request, now_);
    }
    void returns(std::int32_t id, const Epochs& epochs, std::int64_t committed = 0) {
        restart(id);
        report(id, epochs, committed);
    }
    std::int32_t leader_after(Duration time = {}) {
        now_ = now_ + time;
        if (auto record = elect_by_logs(image, partition(), reports_.of(image, partition()), now_))
            apply(Records{*record});
        return at("t").leader.value;
    }
    Result<ForcedElection> force() {
        return force_by_logs(image, partition(), reports_.of(image, partition()));
    }
    // Broker 1 leads with half of the records, and broker 2 objects.
    void object_to_a_restored_leader() {
        stop_all();
        returns(1, {{0, 300}}, 300);
        ASSERT_EQ(leader_after(kWaitForAbsentReplicas), 1);
        restart(2);
        apply(Records{hear_objection(image, partition(), BrokerId(2)).value()});
        report(2, {{0, 600}});
    }

    TopicRules rules_;
    LogCondition condition_ = LogCondition::kCrashed;
    LogReports reports_;
    Instant now_;
};

TEST_F(LogElection, TheLongerOfTwoEligibleLogsWinsAtOnce) {
    stop_all();
    returns(1, {{0, 300}});
    returns(2, {{0, 600}});
    EXPECT_EQ(leader_after(), 2);
    EXPECT_EQ(at("t").tail_of(BrokerId(1)), ReplicaTail::kUncommitted);
    EXPECT_EQ(at("t").tail_of(BrokerId(3)), ReplicaTail::kUncompared) << "both may be snapshots";
}

TEST_F(LogElection, ACleanStopShowsThatNoAbsentReplicaHasMore) {
    stop_all();
    returns(1, {{0, 600}});
    condition_ = LogCondition::kRestarted;
    returns(2, {{0, 600}});
    EXPECT_EQ(leader_after(), 1);
    EXPECT_TRUE(at("t").tails.empty());
}

TEST_F(LogElection, OneCrashedReplicaWaitsAndLeavesTheOthersUncompared) {
    stop_all();
    returns(1, {{0, 300}});
    EXPECT_EQ(leader_after(kWaitForAbsentReplicas - 1ms), -1);
    EXPECT_EQ(leader_after(1ms), 1);
    EXPECT_EQ(at("t").tail_of(BrokerId(2)), ReplicaTail::kUncompared);
    Image copy;
    for (const auto& record : image.to_records()) ASSERT_TRUE(copy.apply(record));
    EXPECT_TRUE(copy == image);
    restart(2);
    ASSERT_EQ(set_isr("t", {1, 2}), ErrorCode::kNone);
    EXPECT_EQ(at("t").tail_of(BrokerId(2)), ReplicaTail::kUncommitted);
}

TEST_F(LogElection, OneCrashedReplicaWaitsForTheRepairOfALongerLog) {
    stop_all();
    returns(1, {{0, 300}});
    condition_ = LogCondition::kChecking;
    returns(2, {{0, 600}});
    EXPECT_EQ(leader_after(kWaitForLongerLog - 1ms), -1);
    condition_ = LogCondition::kCrashed;
    report(2, {{0, 600}});
    EXPECT_EQ(leader_after(), 2);
}

TEST_F(LogElection, AnOperatorDecidesIfTheLongerLogCannotBeRepaired) {
    stop_all();
    returns(1, {{0, 300}});
    condition_ = LogCondition::kDamaged;
    returns(2, {{0, 600}});
    EXPECT_EQ(leader_after(1h), -1);
    EXPECT_EQ(force().value().record.leader, BrokerId(2));
    fence(2);
    EXPECT_EQ(leader_after(1h), -1);
}

TEST_F(LogElection, AnIneligibleLogWinsIfItContinuesTheEligibleOne) {
    stop_all();
    returns(1, {{0, 300}});
    returns(3, {{0, 300}, {2, 600}});
    EXPECT_EQ(leader_after(kWaitForAbsentReplicas), 3);
}

TEST_F(LogElection, ALogWhoseEpochsMayHaveBeenReusedDoesNot) {
    stop_all();
    returns(1, {{0, 300}});
    condition_ = LogCondition::kSuspect;
    returns(3, {{0, 600}}, 600);
    EXPECT_EQ(leader_after(kWaitForAbsentReplicas), 1);
}

TEST_F(LogElection, UncommittedRecordsOfANewerEpochDoNotBeatAnEligibleLog) {
    stop_all();
    returns(1, {{0, 10}});
    returns(3, {{0, 5}, {1, 20}}, 5);
    EXPECT_EQ(leader_after(kWaitForAbsentReplicas), 1);
}

TEST_F(LogElection, CommittedRecordsOfANewerEpochDo) {
    stop_all();
    returns(1, {{0, 10}});
    returns(3, {{0, 5}, {1, 8}}, 8);
    EXPECT_EQ(leader_after(kWaitForAbsentReplicas), 3);
}

TEST_F(LogElection, CommittedRecordsOfAnEligibleLogBeatANewerEpochThatCannotHaveCommitted) {
    stop_all();
    returns(1, {{0, 100}, {2, 101}}, 100);
    returns(2, {{0, 200}}, 200);
    EXPECT_EQ(leader_after(), 2);
}

TEST_F(LogElection, AnObjectionWinsAgainstUncommittedRecords) {
    object_to_a_restored_leader();
    report(1, {{0, 300}, {5, 700}}, 300, 300);
    EXPECT_EQ(leader_after(), 2);
}

TEST_F(LogElection, AnObjectionLosesAgainstCommittedRecordsAndIsHeardOnce) {
    object_to_a_restored_leader();
    report(1, {{0, 300}, {5, 310}}, 310);
    ASSERT_EQ(leader_after(), 1);
    EXPECT_EQ(at("t").tail_of(BrokerId(2)), ReplicaTail::kCompared);
    EXPECT_FALSE(hear_objection(image, partition(), BrokerId(2)));
}

TEST_F(LogElection, UnsyncedLogsAreComparedAfterAllHaveCrashed) {
    configure("t", "sealane.flush", "os");
    stop_all();
    returns(1, {});
    returns(2, {{0, 300}});
    returns(3, {{0, 600}});
    EXPECT_EQ(leader_after(), 3);
}

TEST_F(LogElection, ASnapshotOfAnEarlierCleanStopIsNotEligible) {
    const BrokerEpoch earlier = image.broker(BrokerId(1))->epoch;
    stop_all();
    restart(1, earlier);
    EXPECT_TRUE(has(at("t").elr, BrokerId(1)));
    restart(1, earlier);
    EXPECT_EQ(at("t").elr, ids({2}));
}

TEST_F(LogElection, AnIsrIsNotLeftToSilentBrokers) {
    apply(fence_broker(image, policy, BrokerId(3), ids({1, 2})));
    EXPECT_EQ(at("t").elr, ids({1, 2, 3}));
    EXPECT_EQ(at("t").leader, kNoBroker);
}

TEST_F(LogElection, AReportOfAnEarlierProcessDoesNotCount) {
    stop_all();
    returns(1, {{0, 600}});
    restart(1);
    EXPECT_EQ(leader_after(1h), -1);
}

TEST_F(LogElection, ForceWaitsForEveryRunningReplicaAndPicksTheMostCompleteLog) {
    configure("t", "min.insync.replicas", "1");
    stop_all();
    returns(2, {});
    restart(3);
    EXPECT_FALSE(force());
    report(3, {{0, 600}});
    EXPECT_EQ(leader_after(1h), -1);
    const auto forced = force();
    ASSERT_TRUE(forced);
    EXPECT_TRUE(forced->description.contains("Broker 1 had every acknowledged record"));
    apply(Records{forced->record});
    EXPECT_EQ(at("t").leader, BrokerId(3));
    EXPECT_EQ(at("t").tail_of(BrokerId(1)), ReplicaTail::kOverruled);
}

TEST_F(LogElection, AnEligibleBrokerThatReportsNoLogsIsElectedWithoutThem) {
    stop_all();
    add_brokers(2, 2);
    EXPECT_EQ(at("t").leader, BrokerId(2));
}

}  // namespace
}  // namespace sealane::broker
