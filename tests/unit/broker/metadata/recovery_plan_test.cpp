#include "broker/metadata/recovery_plan.hpp"

#include "broker/log/epoch_turns.hpp"
#include "tests/unit/broker/metadata/cluster_image.hpp"

namespace sealane::broker {
namespace {

// Broker 1 survives, voters 2 and 3 are lost, and broker 4 is no voter.
class QuorumRecoveryPlan : public testing::Test, public ClusterImage {
 protected:
    QuorumRecoveryPlan() { add_brokers(1, 4); }

    void create_orders(const BrokerIds& replicas) {
        const Uuid id = create("orders", {replicas});
        if (has(replicas, BrokerId(1))) facts_.logs[orders_.front()] = id;
    }
    RecoveryPlan recover() {
        auto plan = plan_recovery(image, facts_);
        SEALANE_ASSERT(plan.has_value());
        image = plan->image;
        return *std::move(plan);
    }

    const std::vector<TopicPartition> orders_{{"orders", PartitionId(0)}};
    RecoveryFacts facts_{BrokerId(1), ids({2, 3}), {}, 1};
};

TEST_F(QuorumRecoveryPlan, OnlySurvivingInSyncReplicasStayEligible) {
    create_orders(ids({2, 1, 4}));
    const RecoveryPlan plan = recover();
    EXPECT_EQ(plan.in_sync, orders_);
    EXPECT_TRUE(plan.last_replicas.empty());
    EXPECT_EQ(at("orders").elr, ids({1, 4}));
    EXPECT_EQ(at("orders").leader, kNoBroker);
    for (const auto& [id, broker] : image.brokers()) EXPECT_TRUE(broker.fenced);
}

TEST_F(QuorumRecoveryPlan, TheLastReplicaIsEligibleEvenIfItWasOutOfSync) {
    create_orders(ids({1, 2, 3}));
    fence(1);
    const RecoveryPlan plan = recover();
    EXPECT_EQ(plan.out_of_sync, orders_);
    EXPECT_EQ(plan.last_replicas, orders_);
    EXPECT_EQ(at("orders").elr, ids({1}));
}

TEST_F(QuorumRecoveryPlan, AnElectionChoosesAmongSeveralOutOfSyncReplicas) {
    create_orders(ids({1, 2, 3, 4}));
    fence(1);
    fence(4);
    EXPECT_EQ(recover().to_elect, orders_);
    EXPECT_EQ(at("orders").elr, ids({2, 3}));
}

TEST_F(QuorumRecoveryPlan, ALogOfAnotherTopicWithTheSameNameIsNoReplica) {
    create_orders(ids({1, 2, 3}));
    facts_.logs[orders_.front()] = uuid_of(5, 5);
    const RecoveryPlan plan = recover();
    EXPECT_EQ(plan.without_replica, orders_);
    EXPECT_EQ(plan.unknown, orders_);
    EXPECT_FALSE(has(at("orders").elr, BrokerId(1)));
}

TEST_F(QuorumRecoveryPlan, SkipsWhatAnEarlierRecoveryThatTheSurvivorMissedHasIssued) {
    create_orders(ids({1, 2, 3}));
    const Image old = image;
    const Image first = recover().image;
    image = old;
    facts_.generations = 2;
    const Image second = recover().image;
    for (const auto& [before, after] : {std::pair(&old, &first), std::pair(&first, &second)}) {
        const PartitionState& was = *before->partition(orders_.front());
        const PartitionState& is = *after->partition(orders_.front());
        EXPECT_GE(is.leader_epoch, was.leader_epoch + 1000);
        EXPECT_GE(is.partition_epoch, was.partition_epoch + 100'000);
    }
}

TEST_F(QuorumRecoveryPlan, LeaderEpochsStayOutOfTheRangeOfALinkedCluster) {
    create_orders(ids({1, 2, 3}));
    PartitionState state = at("orders");
    state.leader_epoch = LeaderEpoch(kEpochsOfOneTurn - 100);
    apply(Records{partition_record(image.topic("orders")->id, PartitionId(0), state)});
    recover();
    EXPECT_EQ(at("orders").leader_epoch, LeaderEpoch(kEpochsOfOneTurn - 50));
}

}  // namespace
}  // namespace sealane::broker
