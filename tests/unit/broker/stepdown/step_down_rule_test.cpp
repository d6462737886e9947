#include "broker/stepdown/step_down_rule.hpp"

#include "common/kafka/messages/broker_conditions.hpp"
#include "tests/unit/broker/metadata/cluster_image.hpp"
#include "tests/unit/broker/stepdown/healthy_nodes.hpp"

#include <gtest/gtest.h>

namespace sealane::broker {
namespace {

using Fault = StepDownVerdict::Fault;
using Clients = StepDownVerdict::Clients;
using Contact = NodeView::Contact;

class SteppingDown : public testing::Test {
 protected:
    StepDownVerdict after(Duration time) {
        StepDownVerdict verdict;
        for (const Instant end = now_ + time; now_ < end;) {
            now_ = now_ + 500ms;
            verdict = rule_.decide(now_, nodes_);
            if (verdict.clients != Clients::kServe) actions_.push_back(verdict.clients);
        }
        return verdict;
    }
    kafka::NodeStatus& status(std::int32_t id) { return *node_of(nodes_, id).status; }
    void set_wait(std::int32_t id, Duration wait) {
        status(id).disk_wait_ms = status(id).disk_latency_ms = to_ms(wait);
    }
    void lose(std::int32_t id, Contact how) {
        node_of(nodes_, id).contact = how;
        node_of(nodes_, id).status.reset();
    }

    static constexpr StepDownVerdict kOnlyReports{.fault = Fault::kDiskStalled};
    NodeViews nodes_ = healthy_nodes(3);
    StepDownRule rule_{3s};
    Instant now_;
    std::vector<Clients> actions_;
};

TEST_F(SteppingDown, AStalledBrokerRefusesClientsOnceItIsFenced) {
    set_wait(1, 4s);
    EXPECT_EQ(after(5s), StepDownVerdict{});
    set_wait(1, 5s);
    EXPECT_EQ(after(1s), (StepDownVerdict{Fault::kDiskStalled, true, true, Clients::kServe}));
    status(2).fenced = ids({1});
    EXPECT_EQ(after(1s).clients, Clients::kRefuse);
}

TEST_F(SteppingDown, ADiskThatStaysSlowCountsLikeAStallAndOccasionalSlowSyncsDoNot) {
    const auto after_slow_syncs = [this](int count, Duration pause) {
        StepDownVerdict verdict;
        for (int i = 0; i < count; ++i) {
            set_wait(1, 0s);
            after(pause);
            set_wait(1, 1500ms);
            verdict = after(500ms);
        }
        return verdict;
    };
    EXPECT_FALSE(after_slow_syncs(20, 4s).wants_fence);
    EXPECT_FALSE(after_slow_syncs(6, 1s).wants_fence);
    EXPECT_TRUE(after_slow_syncs(2, 1s).wants_fence);
}

TEST_F(SteppingDown, NoticesConcurrentSlowSyncsAndIgnoresAQueueThatAdvances) {
    status(1).disk_latency_ms = 1200;
    const auto after_syncs = [this](int count) {
        StepDownVerdict verdict;
        for (int i = 0; i < count; ++i) {
            status(1).disk_wait_ms = 100;
            after(500ms);
            status(1).disk_wait_ms = 300;
            verdict = after(500ms);
        }
        return verdict;
    };
    EXPECT_FALSE(after_syncs(9).wants_fence);
    EXPECT_TRUE(after_syncs(4).wants_fence);
    EXPECT_TRUE(after_syncs(60).wants_fence);
    status(1).disk_wait_ms = 50;
    EXPECT_FALSE(after(6s).wants_fence);
    EXPECT_FALSE(after(1min).wants_fence);
}

TEST_F(SteppingDown, StaysWhileAllDisksAreSlow) {
    set_wait(1, 9s);
    status(2).disk_latency_ms = status(3).disk_latency_ms = 2000;
    EXPECT_EQ(after(1min), kOnlyReports);
    set_wait(1, 10s);
    EXPECT_TRUE(after(1s).wants_fence);
}

TEST_F(SteppingDown, ASeriesOfSlowSyncsIsOneFault) {
    nodes_.peers.clear();
    set_wait(1, 6s);
    EXPECT_EQ(after(1s), kOnlyReports);
    for (std::int64_t second = 0; second < 18; ++second) {
        status(1).disk_wait_ms = second % 6 * 1000;
        EXPECT_EQ(after(1s), kOnlyReports) << second;
    }
    status(1).disk_wait_ms = 0;
    EXPECT_EQ(after(3s), StepDownVerdict{});
}

TEST_F(SteppingDown, OnlyStallsInCloseSuccessionProlongTheReport) {
    nodes_.peers.clear();
    for (int stall = 0; stall < 6; ++stall) {
        EXPECT_EQ(after(30s), StepDownVerdict{});
        set_wait(1, 6s);
        EXPECT_EQ(after(1s), kOnlyReports);
        set_wait(1, 0s);
        EXPECT_EQ(after(3s), StepDownVerdict{}) << stall;
    }
    set_wait(1, 6s);
    EXPECT_EQ(after(1s), kOnlyReports);
    set_wait(1, 0s);
    EXPECT_EQ(after(3s), kOnlyReports);
}

TEST_F(SteppingDown, AControllerResignsIfTwoFencedBrokersReachAnotherVoter) {
    nodes_ = healthy_nodes(5);
    status(1).fenced = {BrokerId(4), BrokerId(5)};
    status(1).reached_by = 3;
    status(2).reached_by = 4;
    EXPECT_EQ(after(1min), StepDownVerdict{});
    status(2).reached_by = 5;
    EXPECT_EQ(after(2s), StepDownVerdict{.resigns_as_controller = true});
    status(1).fenced.clear();
    EXPECT_EQ(after(1s), StepDownVerdict{});
}

TEST_F(SteppingDown, AnIdleDiskIsTestedBeforeItCountsAsFast) {
    status(2).disk_synced = status(3).disk_synced = false;
    EXPECT_FALSE(needs_disk_test(nodes_));
    set_wait(1, 1min);
    EXPECT_EQ(after(1min), kOnlyReports);
    std::swap(nodes_.self, nodes_.peers.front());
    EXPECT_TRUE(needs_disk_test(nodes_));
}

TEST_F(SteppingDown, StaysIfTheOthersHaveNoQuorum) {
    set_wait(1, 1min);
    set_wait(2, 1min);
    EXPECT_EQ(after(1min), kOnlyReports);
    lose(2, Contact::kRefuses);
    EXPECT_EQ(after(1min), kOnlyReports);
    nodes_.peers.clear();
    EXPECT_EQ(after(1min), kOnlyReports);
}

TEST_F(SteppingDown, OneUpgradedPeerIsEnough) {
    set_wait(1, 5s);
    lose(2, Contact::kResponds);
    EXPECT_TRUE(after(1s).wants_fence);
}

TEST_F(SteppingDown, APausedProcessIsNoStalledDisk) {
    set_wait(1, 1min);
    for (int pauses = 0; pauses < 3; ++pauses) {
        now_ = now_ + 1min;
        EXPECT_EQ(after(500ms), StepDownVerdict{});
    }
}

TEST_F(SteppingDown, EachRelapseDoublesTheRecoveryTime) {
    for (const Duration recovery : {5s, 10s, 20s, 40s, 80s, 80s}) {
        set_wait(1, 5s);
        EXPECT_TRUE(after(1s).wants_fence);
        set_wait(1, 2s);
        EXPECT_TRUE(after(2min).wants_fence);
        set_wait(1, 0s);
        EXPECT_TRUE(after(recovery).wants_fence);
        EXPECT_EQ(after(1s), StepDownVerdict{});
    }
}

TEST_F(SteppingDown, ReturnsAtOnceIfNoOtherBrokerIsLeft) {
    set_wait(1, 5s);
    EXPECT_TRUE(after(1s).wants_fence);
    set_wait(1, 0s);
    lose(2, Contact::kRefuses);
    lose(3, Contact::kRefuses);
    EXPECT_FALSE(after(500ms).wants_fence);
}

TEST_F(SteppingDown, WithoutAControllerOnlyCurrentMetadataSendsClientsAway) {
    status(1).has_controller = false;
    status(1).metadata_offset = Offset(10);
    status(2).fenced = ids({1});
    EXPECT_EQ(after(5s), StepDownVerdict{.fault = Fault::kLostController});
    status(2).metadata_offset = Offset(11);
    EXPECT_EQ(after(1s).clients, Clients::kRefuse);
    status(1).has_controller = true;
    EXPECT_EQ(after(500ms), StepDownVerdict{});
}

TEST_F(SteppingDown, AnIsolatedBrokerDisconnectsClientsButNeverRefusesThem) {
    using enum StepDownVerdict::Clients;
    status(1).has_controller = false;
    lose(2, Contact::kSilent);
    lose(3, Contact::kSilent);
    EXPECT_EQ(after(1min), StepDownVerdict{.fault = Fault::kIsolated});
    EXPECT_EQ(
        actions_,
        (std::vector{kDisconnectAll, kDisconnectBlocked, kDisconnectBlocked, kDisconnectAll})
    );
}

TEST_F(SteppingDown, TheSurvivorOfEndedProcessesKeepsTheClientsThatItServes) {
    status(1).has_controller = false;
    lose(2, Contact::kRefuses);
    lose(3, Contact::kSilent);
    EXPECT_EQ(after(1min), StepDownVerdict{});
    EXPECT_EQ(actions_, std::vector(4, Clients::kDisconnectBlocked));
}

TEST_F(SteppingDown, BrokersThatLostOnlyTheirControllersChangeNothing) {
    nodes_ = healthy_nodes(6);
    for (const std::int32_t id : {1, 2, 3}) {
        node_of(nodes_, id).is_voter = status(id).has_controller = false;
        node_of(nodes_, id + 3).is_broker = false;
        lose(id + 3, Contact::kSilent);
    }
    EXPECT_EQ(after(1min), StepDownVerdict{});
    EXPECT_TRUE(actions_.empty());
}

TEST_F(SteppingDown, OnlyAControllerWithASlowDiskWaitsForLateHeartbeats) {
    status(2).has_controller = status(3).has_controller = false;
    set_wait(2, 4s);
    EXPECT_TRUE(equally_slow_brokers(nodes_).empty());
    set_wait(1, 2s);
    EXPECT_EQ(equally_slow_brokers(nodes_), ids({2}));
}

TEST_F(SteppingDown, CountsThePartitionsThatCannotCommit) {
    ClusterImage cluster;
    cluster.add_brokers(1, 3);
    cluster.create("orders", {ids({1, 2, 3})});
    cluster.create("logs", {ids({3})});
    const auto blocked = [&] {
        return count_blocked_partitions(cluster.image, cluster.policy, nodes_);
    };
    EXPECT_EQ(blocked(), 0U);
    status(2).fault_kind = kafka::condition::kDiskStalled;
    EXPECT_EQ(blocked(), 1U);
    cluster.fence(2);
    EXPECT_EQ(blocked(), 0U);
    lose(3, Contact::kSilent);
    EXPECT_EQ(blocked(), 2U);
}

}  // namespace
}  // namespace sealane::broker
