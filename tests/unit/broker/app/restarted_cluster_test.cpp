// All nodes restart: at the same addresses, or at others.

#include "common/kafka/messages/quorum_admin.hpp"
#include "common/kafka/messages/voters.hpp"
#include "tests/unit/broker/app/operated_cluster.hpp"

namespace sealane::broker {
namespace {

class RestartedCluster : public OperatedCluster {
 protected:
    void start_with_records() {
        start_nodes();
        create("orders", {{1, 2, 3}, {2, 3, 1}, {3, 1, 2}});
        write("orders", 5);
    }
    void kill_all() {
        for (std::size_t i = 0; i < nodes_.size(); ++i) kill(i);
    }
    // Moves a node's listener, and says so in the files of the nodes in `told`.
    void move(
        std::size_t index, const runtime::Endpoint& to, const std::vector<std::size_t>& told
    ) {
        nodes_[index]->config.listeners.front().address = to;
        for (const std::size_t i : told) nodes_[i]->config.cluster.voters[index].endpoint = to;
    }
    void expect_records_and_writes() {
        ASSERT_NO_FATAL_FAILURE(start_nodes());
        ASSERT_TRUE(run_until([&] { return in_sync("orders") == 3; }));
        EXPECT_EQ(replica(leader("orders"), "orders")->log_end(), Offset(5));
        write("orders", 1);
    }
    bool preferred_replicas_lead() {
        for (std::int32_t partition = 0; partition < 3; ++partition) {
            if (state(0, "orders", partition)->leader != BrokerId(partition + 1)) return false;
        }
        return true;
    }
};

TEST_F(RestartedCluster, FormsAtNewAddresses) {
    make(3);
    start_with_records();
    kill_all();
    for (std::size_t i = 0; i < 3; ++i) move(i, {"new-" + host(i), kPort, ""}, {0, 1, 2});
    expect_records_and_writes();
}

TEST_F(RestartedCluster, FormsWhenNodesHaveTakenEachOthersAddresses) {
    make(3);
    start_with_records();
    kill_all();
    for (std::size_t i = 0; i < 3; ++i) move(i, {host((i + 1) % 3), kPort, ""}, {0, 1, 2});
    expect_records_and_writes();
}

TEST_F(RestartedCluster, TheFileOverridesAddressesThatAChangeOfVotersStored) {
    make(4);
    start_with_records();
    kafka::RemoveRaftVoterRequest removal;
    removal.cluster_id.reset();
    removal.voter_id = BrokerId(4);
    ASSERT_EQ(ask(0, removal).error_code, ErrorCode::kNone);
    kill_all();
    for (std::size_t i = 0; i < 4; ++i) move(i, {"new-" + host(i), kPort, ""}, {0, 1, 2, 3});
    ASSERT_NO_FATAL_FAILURE(expect_records_and_writes());
    EXPECT_EQ(services(0).quorum.voters().size(), 3U);
}

// Voters have stable names, and brokers advertise addresses that change with each start.
TEST_F(RestartedCluster, FormsWhenOnlyTheInterBrokerListenerMoves) {
    make(3);
    const auto place_pods = [this](std::size_t shift) {
        for (std::size_t i = 0; i < 3; ++i) {
            const runtime::Endpoint pod{"pod" + std::to_string(i + shift), kPort, ""};
            nodes_[i]->config.listeners = {
                {"pod", pod, std::nullopt, std::nullopt},
                {"stable", {host(i), kPort, ""}, std::nullopt, std::nullopt}
            };
        }
    };
    place_pods(0);
    start_with_records();
    kill_all();
    place_pods(1);
    expect_records_and_writes();
}

TEST_F(RestartedCluster, AVoterThatMovedStillVotesBeforeTheOtherFilesSaySo) {
    make(3);
    start_with_records();
    stop(2);
    move(2, {"elsewhere", kPort, ""}, {2});
    start(2);
    wait_serving(2);
    ASSERT_TRUE(run_until([&] { return in_sync("orders") == 3; }));
    // Each of the others is lost in turn; the remaining one needs the vote of the moved node.
    for (const std::size_t victim : {0U, 1U}) {
        kill(victim);
        ASSERT_TRUE(run_until([&] { return controller() < 3 && in_sync("orders") == 2; }));
        start(victim);
        wait_serving(victim);
        ASSERT_TRUE(run_until([&] { return in_sync("orders") == 3; }));
    }
    EXPECT_EQ(services(0).peers.voter_address(BrokerId(3))->host, "elsewhere");
}

TEST_F(RestartedCluster, LeadershipIsSpreadAsSoonAsReplicasAreInSync) {
    make(3);
    start_with_records();
    for (std::size_t i = 0; i < 3; ++i) stop(2 - i);
    start_nodes();
    EXPECT_TRUE(run_until([&] { return preferred_replicas_lead(); }, 10s));
    kill_all();
    start_nodes();
    EXPECT_TRUE(run_until([&] { return preferred_replicas_lead(); }, 10s));
}

TEST_F(RestartedCluster, LeadershipStaysWhereRebalancingIsOff) {
    make(3);
    for (const auto& node : nodes_) node->config.cluster.leader_rebalance = false;
    start_with_records();
    for (std::size_t i = 0; i < 3; ++i) stop(2 - i);
    start_nodes();
    EXPECT_FALSE(run_until([&] { return preferred_replicas_lead(); }, 10s));
}

}  // namespace
}  // namespace sealane::broker
