// Clusters that are configured with bootstrap servers alone: they form, replace lost disks, give
// new brokers their share and drain old ones, all without a command.

#include "broker/app/config_file.hpp"
#include "broker/app/node_health.hpp"
#include "common/base/text.hpp"
#include "common/kafka/messages/brokers.hpp"
#include "common/kafka/messages/reassignments.hpp"
#include "tests/unit/broker/app/operated_cluster.hpp"

#include <algorithm>

namespace sealane::broker {
namespace {

constexpr std::string_view kThreeVoters =
    "controller.quorum.voters=1@b1:9093,2@b2:9093,3@b3:9093\n";

class SelfFormingCluster : public OperatedCluster {
 protected:
    static std::string servers(std::size_t count) {
        std::string list;
        for (std::size_t i = 0; i < count; ++i) list += concat(host(i), ":9093,");
        return "controller.quorum.bootstrap.servers=" + list + "\n";
    }
    void configure(const std::string& lines, std::size_t count = 5) {
        if (nodes_.empty()) make(count);
        for (std::size_t i = 0; i < nodes_.size(); ++i) {
            const std::string text = concat(
                concat(
                    "node.id=", i + 1, "\nlisteners=PLAINTEXT://", host(i), ":9092,CONTROLLER://"
                ),
                host(i),
                ":9093\ncontroller.listener.names=CONTROLLER\nlog.dirs=/data\ncluster.id=one\n",
                lines
            );
            auto config = parse_broker_config(text, "server.properties", host(i));
            ASSERT_TRUE(config) << config.error().to_string();
            nodes_[i]->config = *std::move(config);
        }
    }
    void start_range(std::size_t first, std::size_t end) {
        for (std::size_t i = first; i < end; ++i) start(i);
        for (std::size_t i = first; i < end; ++i) wait_serving(i);
    }
    void wipe(std::size_t index) {
        kill(index);
        auto blank = std::make_unique<Node>();
        blank->config = nodes_[index]->config;
        nodes_[index] = std::move(blank);
    }
    // Whether exactly the first `count` nodes vote, each with its present disk.
    bool vote(std::size_t count) {
        return run_until([&] {
            for (std::size_t i = 0; i < nodes_.size(); ++i) {
                if (!nodes_[i]->broker) continue;
                if (!serves(i) || services(i).quorum.is_voter() != (i < count)) return false;
                if (services(i).quorum.voters().size() != count) return false;
            }
            return true;
        });
    }
    bool is_ready(std::size_t index) {
        return serves(index) && nodes_[index]->broker->health().is_ready();
    }
    // Replicas by broker; empty while a reassignment runs.
    std::vector<int> loads() {
        std::vector<int> counts(nodes_.size());
        const auto image = services(0).metadata.image();
        for (const auto& [name, topic] : image->topics()) {
            for (const PartitionState& state : topic->partitions) {
                if (state.is_reassigning()) return {};
                for (const BrokerId id : state.replicas) ++counts[index_of(id)];
            }
        }
        return counts;
    }
    bool hold(const std::vector<int>& wanted) {
        return run_until([&] { return loads() == wanted; }, 120s);
    }
    void create_on_three(const std::string& name, std::size_t partitions) {
        create(name, std::vector<std::vector<std::int32_t>>(partitions, {1, 2, 3}));
    }
    Offset end_of(const std::string& topic) {
        return replica(leader(topic), topic)->log().end_offset();
    }
};

TEST_F(SelfFormingCluster, FormsOnlyWhenEveryBootstrapServerIsThere) {
    configure(servers(3));
    for (const std::size_t i : {0U, 1U, 3U, 4U}) start(i);
    pass(30s);
    EXPECT_EQ(controller(), nodes_.size());
    start(2);
    EXPECT_TRUE(vote(3));
}

TEST_F(SelfFormingCluster, EachVoterInTurnLosesItsDiskAndVotesAgain) {
    configure(servers(3));
    start_range(0, 5);
    create_on_three("orders", 1);
    for (std::size_t i = 0; i < 3; ++i) {
        write("orders", 1);
        wipe(i);
        start(i);
        ASSERT_TRUE(vote(3));
        ASSERT_TRUE(run_until([&] { return in_sync("orders") == 3; }));
    }
    EXPECT_EQ(end_of("orders"), Offset(3));
}

TEST_F(SelfFormingCluster, AWipedVoterIsNeitherReadyNorHealthyBeforeItVotesAgain) {
    configure(servers(3), 3);
    start_range(0, 3);
    create_on_three("orders", 1);
    int seen_without_vote = 0;
    for (std::size_t round = 0; round < 6; ++round) {
        const std::size_t i = round % 3;
        wipe(i);
        start(i);
        ASSERT_TRUE(run_until([&] {
            if (serves(i) && !services(i).quorum.is_voter()) {
                ++seen_without_vote;
                EXPECT_FALSE(nodes_[i]->broker->health().conditions().empty());
            }
            return is_ready(i);
        }));
        ASSERT_TRUE(services(i).quorum.is_voter());
    }
    EXPECT_GT(seen_without_vote, 0);
}

TEST_F(SelfFormingCluster, TheVoteOfALostDiskIsDescribedAsSilent) {
    configure(servers(3), 3);
    start_range(0, 3);
    create_on_three("orders", 1);
    pass(5s);
    // Without the list, no leader replaces the vote.
    for (std::size_t i = 0; i < 3; ++i) kill(i);
    configure(std::string(kThreeVoters), 3);
    start_range(0, 3);
    wipe(2);
    start_range(2, 3);
    pass(60s);
    EXPECT_FALSE(is_ready(2));
    kafka::DescribeQuorumRequest request;
    request.topics.push_back({"__cluster_metadata", {{PartitionId(0)}}});
    const auto quorum = ask(controller(), request).topics.at(0).partitions.at(0);
    EXPECT_EQ(quorum.current_voters.at(2).last_fetch_timestamp, -1);
    EXPECT_NE(
        quorum.current_voters.at(2).replica_directory_id,
        quorum.observers.at(0).replica_directory_id
    );
}

TEST_F(SelfFormingCluster, ANewBootstrapServerDoesNotBlockTheRollingRestartThatAddsIt) {
    configure(servers(2), 3);
    start_range(0, 2);
    configure(servers(3), 3);
    start_range(2, 3);
    EXPECT_FALSE(is_ready(2));
    EXPECT_TRUE(run_until([&] { return is_ready(2); }, 40s));
    EXPECT_FALSE(services(2).quorum.is_voter());
}

TEST_F(SelfFormingCluster, WithBothKeysTheStaticVotersAloneCount) {
    configure(servers(3) + std::string(kThreeVoters), 3);
    start_range(0, 2);
    start_range(2, 3);
    create_on_three("orders", 1);
    pass(5s);
    // A vote that was recorded with its disk would be lost here, and with it the majority.
    kill(1);
    wipe(2);
    start_range(2, 3);
    EXPECT_NE(services(2).metadata.image()->topic("orders"), nullptr);
}

TEST_F(SelfFormingCluster, AWipedMajorityOfStaticVotersElectsTheSurvivor) {
    configure(std::string(kThreeVoters), 3);
    start_range(0, 3);
    create_on_three("orders", 1);
    write("orders", 2);
    pass(2s);
    for (const std::size_t i : {0U, 1U}) wipe(i);
    start_range(0, 2);
    ASSERT_TRUE(run_until([&] { return in_sync("orders") == 3; }, 60s));
    EXPECT_EQ(end_of("orders"), Offset(2));
}

TEST_F(SelfFormingCluster, ASurvivorKeepsItsPartitionsFromAQuorumThatFormedWithoutIt) {
    configure(std::string(kThreeVoters), 3);
    start_range(0, 3);
    create_on_three("orders", 1);
    write("orders", 2);
    pass(2s);
    kill(2);
    for (const std::size_t i : {0U, 1U}) wipe(i);
    start_range(0, 2);
    for (int restart = 0; restart < 2; ++restart) {
        start(2);
        ASSERT_TRUE(run_until([&] { return services(2).quorum.figures().failed.has_value(); }));
        EXPECT_TRUE(nodes_[2]->broker->health().check_alive().error().detail().contains(
            "leads another metadata quorum"
        ));
        pass(10s);
        EXPECT_FALSE(serves(2));
        kill(2);
    }
    // The recovery that the manual describes.
    for (const std::size_t i : {0U, 1U}) wipe(i);
    start(2);
    pass(1s);
    start_range(0, 2);
    ASSERT_TRUE(run_until([&] { return in_sync("orders") == 3; }, 60s));
    EXPECT_EQ(end_of("orders"), Offset(2));
}

TEST_F(SelfFormingCluster, WipedBootstrapServersWaitWhileAnObserverHoldsMetadata) {
    configure(servers(3), 4);
    start_range(0, 4);
    create("orders", {{1, 4}});
    pass(2s);
    kill(3);
    for (std::size_t i = 0; i < 3; ++i) wipe(i);
    for (std::size_t i = 0; i < 4; ++i) start(i);
    pass(30s);
    EXPECT_EQ(controller(), nodes_.size());
    kill(3);
    ASSERT_TRUE(vote(3));
    start(3);
    EXPECT_TRUE(run_until([&] { return services(3).quorum.figures().failed.has_value(); }));
}

TEST_F(SelfFormingCluster, AWipedFirstNodeWaitsForTheOthersInsteadOfFormingACluster) {
    configure(servers(3), 3);
    start_range(0, 3);
    create("orders", {{2, 3}});
    write("orders", 2);
    for (const std::size_t i : {1U, 2U}) kill(i);
    wipe(0);
    start(0);
    pass(30s);
    EXPECT_EQ(services(0).quorum.epoch(), LeaderEpoch(0));
    start_range(1, 3);
    ASSERT_TRUE(vote(3));
    ASSERT_TRUE(run_until([&] { return in_sync("orders") == 2; }));
    EXPECT_EQ(end_of("orders"), Offset(2));
}

TEST_F(SelfFormingCluster, AWipedMajorityDoesNotOutvoteTheLastCopy) {
    configure(servers(3), 3);
    start_range(0, 3);
    ASSERT_TRUE(vote(3));
    create_on_three("orders", 1);
    pass(2s);
    for (const std::size_t i : {0U, 1U}) wipe(i);
    for (const std::size_t i : {0U, 1U}) start(i);
    pass(60s);
    EXPECT_EQ(controller(), nodes_.size());
    EXPECT_NE(services(2).metadata.image()->topic("orders"), nullptr);
}

TEST_F(SelfFormingCluster, CrashesWhileItFormsLeaveOneCluster) {
    configure(servers(3), 3);
    Rng rng(1);
    for (int round = 0; round < 40; ++round) {
        SCOPED_TRACE(round);
        for (std::size_t i = 0; i < 3; ++i) start(i);
        for (int crash = 0; crash < 3; ++crash) {
            pass(std::chrono::milliseconds(rng.below(700)));
            const std::size_t victim = rng.below(3);
            if (crash == round % 4)
                wipe(victim);
            else
                kill(victim);
            start(victim);
        }
        ASSERT_TRUE(vote(3));
        ASSERT_TRUE(run_until([&] {
            const auto& voters = services(0).quorum.voters();
            return voters == services(1).quorum.voters() && voters == services(2).quorum.voters();
        }));
        for (std::size_t i = 0; i < 3; ++i) wipe(i);
    }
}

TEST_F(SelfFormingCluster, GrowsFromOneVoterToThreeAndFive) {
    configure(servers(1));
    start_range(0, 1);
    create("orders", {{1}});
    write("orders", 1);
    std::size_t running = 1;
    for (const std::size_t count : {3U, 5U}) {
        configure(servers(count));
        for (std::size_t i = running; i < count; ++i) start(i);
        for (std::size_t i = 0; i < running; ++i) {
            stop(i);
            start_range(i, i + 1);
        }
        ASSERT_TRUE(vote(count));
        running = count;
    }
    ASSERT_TRUE(run_until([&] { return in_sync("orders") == 1; }));
    EXPECT_EQ(end_of("orders"), Offset(1));
}

TEST_F(SelfFormingCluster, StaticVotersAreReplacedByBootstrapServersInOneRestart) {
    for (const bool is_rolling : {true, false}) {
        SCOPED_TRACE(is_rolling);
        // In the rolling restart, snapshots have replaced the record of the election.
        const std::string snapshots =
            is_rolling ? "metadata.log.max.record.bytes.between.snapshots=1024\n" : "";
        configure(snapshots + std::string(kThreeVoters), 3);
        start_range(0, 3);
        create_on_three("orders", 20);
        write("orders", 1);
        pass(2s);
        configure(snapshots + servers(3), 3);
        for (std::size_t i = 0; i < 3; ++i) {
            stop(i);
            if (!is_rolling) continue;
            start_range(i, i + 1);
            EXPECT_TRUE(run_until([&] { return is_ready(i) && services(i).quorum.is_voter(); }));
        }
        if (!is_rolling) start_range(0, 3);
        pass(10s);
        // The leader replaces the vote of a lost disk only if it has recorded the voters.
        const Uuid lost = services(0).quorum.voters().find(BrokerId(3))->key.directory;
        EXPECT_FALSE(lost.is_zero());
        wipe(2);
        start(2);
        ASSERT_TRUE(vote(3));
        ASSERT_TRUE(run_until([&] { return in_sync("orders") == 3; }));
        EXPECT_EQ(end_of("orders"), Offset(1));
        for (std::size_t i = 0; i < 3; ++i) wipe(i);
    }
}

TEST_F(SelfFormingCluster, ALoneNodeGrowsWhenItIsGivenBootstrapServers) {
    configure("", 3);
    start_range(0, 1);
    create("orders", {{1}});
    stop(0);
    configure(servers(3), 3);
    start_range(0, 3);
    ASSERT_TRUE(vote(3));
    EXPECT_NE(services(2).metadata.image()->topic("orders"), nullptr);
}

TEST_F(SelfFormingCluster, NewBrokersGetTheirShareThrottledAndAreDrainedAgain) {
    configure(servers(3) + "follower.replication.throttled.rate=100000\n");
    start_range(0, 3);
    create_on_three("orders", 40);
    write("orders", 20, 100'000);
    start_range(3, 5);
    pass(10s);
    EXPECT_EQ(loads(), (std::vector{40, 40, 40, 0, 0}));
    const Instant begun = simulator_.now();
    set(kBrokerResource, "", "sealane.auto.balance.enable", "true");
    ASSERT_TRUE(hold({24, 24, 24, 24, 24}));
    // Partition 0 has 2 MB and is among those that moved.
    ASSERT_GT(std::ranges::max(state(0, "orders")->replicas), BrokerId(3));
    EXPECT_GT(simulator_.now() - begun, 10s);

    // A share is given once: what an operator places afterwards stays.
    pass(10s);
    create_on_three("placed", 5);
    pass(10s);
    EXPECT_EQ(loads(), (std::vector{29, 29, 29, 24, 24}));

    kill(4);
    for (const char* id : {"4", "5"}) set(kBrokerResource, id, "sealane.broker.drain", "true");
    ASSERT_TRUE(hold({45, 45, 45, 0, 0}));
    EXPECT_EQ(end_of("orders"), Offset(20));

    // An unregistered broker returns as a new one.
    kafka::UnregisterBrokerRequest removal;
    removal.broker_id = BrokerId(5);
    ASSERT_EQ(ask(0, removal).error_code, ErrorCode::kNone);
    start_range(4, 5);
    ASSERT_TRUE(run_until([&] { return !loads().empty() && loads()[4] >= 33; }, 120s));
    EXPECT_EQ(loads()[3], 0);
}

TEST_F(SelfFormingCluster, ADrainThatWouldLeaveTooFewBrokersMovesNothing) {
    configure(servers(3), 3);
    start_range(0, 3);
    create_on_three("orders", 2);
    set(kBrokerResource, "3", "sealane.broker.drain", "true");
    pass(10s);
    EXPECT_EQ(loads(), (std::vector{2, 2, 2}));
    write("orders", 1);

    kafka::CreateTopicsRequest request;
    request.timeout_ms = 20'000;
    auto& topic = request.topics.emplace_back();
    topic.name = "later";
    topic.num_partitions = 4;
    topic.replication_factor = 3;
    EXPECT_EQ(ask(0, request).topics.at(0).error_code, ErrorCode::kInvalidReplicationFactor);
    topic.replication_factor = -1;
    EXPECT_EQ(ask(0, request).topics.at(0).error_code, ErrorCode::kNone);
    EXPECT_TRUE(hold({6, 6, 2}));
}

}  // namespace
}  // namespace sealane::broker
