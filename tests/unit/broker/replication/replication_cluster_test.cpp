// Three real brokers in virtual time: what followers do with their logs, and what clients are told.

#include "broker/metadata/config_records.hpp"
#include "broker/peers/peers.hpp"
#include "common/kafka/messages/configs.hpp"
#include "common/kafka/messages/fetch.hpp"
#include "common/kafka/messages/produce.hpp"
#include "common/kafka/messages/reassignments.hpp"
#include "common/kafka/messages/topics.hpp"
#include "tests/unit/broker/replication/replication_fixture.hpp"

#include <ranges>

namespace sealane::broker {
namespace {

using runtime::Task;

TEST_F(ReplicationTest, FollowersServeConsumersAndSendProducersToTheLeader) {
    start_all(3);
    create_topic();
    write(5);
    const std::size_t here = follower();
    ASSERT_TRUE(run_until([&] { return replica(here)->high_watermark() == Offset(5); }));
    run([&]() -> Task<void> {
        const auto read = co_await ask(here, fetch(here, Offset(0)));
        const auto& data = read.responses.at(0).partitions.at(0);
        EXPECT_EQ(data.error_code, ErrorCode::kNone);
        EXPECT_EQ(data.high_watermark, Offset(5));
        EXPECT_FALSE(data.records->empty());

        const auto refused = co_await ask(here, produce(here, -1));
        const auto& answer = refused.responses.at(0).partition_responses.at(0);
        EXPECT_EQ(answer.error_code, ErrorCode::kNotLeaderOrFollower);
        EXPECT_EQ(answer.current_leader.leader_id, nodes_[leader()]->config.node_id);
        EXPECT_EQ(answer.current_leader.leader_epoch, replica(leader())->leader_epoch());
        EXPECT_EQ(refused.node_endpoints.size(), 1U);
        if (!refused.node_endpoints.empty()) {
            EXPECT_EQ(refused.node_endpoints[0].host, host(leader()));
        }
    });
    stop_asking();
}

TEST_F(ReplicationTest, AFetchThatComesBetweenAppendAndCommitIsAnsweredAtTheCommit) {
    start_all(3);
    create_topic();
    write(1);
    const std::size_t at = leader();
    run([&]() -> Task<void> {
        (void)co_await ask(at, produce(at, 1));
        EXPECT_EQ(replica(at)->high_watermark(), Offset(1)) << "the followers have not synced";
        const Instant asked = client_world_.now();
        const auto read = co_await ask(at, fetch(at, Offset(1)));
        EXPECT_FALSE(read.responses.at(0).partitions.at(0).records->empty());
        EXPECT_LT(client_world_.now() - asked, 200ms);
    });
    stop_asking();
}

TEST_F(ReplicationTest, WhatComesAfterALongRestIsCopiedAndReadAtOnce) {
    start_all(3);
    create_topic();
    const std::size_t at = leader();
    kafka::FetchRequest asked = fetch(at, Offset(0));
    asked.session_epoch = 0;
    runtime::TaskGroup reader(client_world_);
    bool has_read = false;
    reader.spawn([&]() -> Task<void> {
        while (!has_read) {
            const auto read = co_await peers_.send_to(
                {host(at), kPort, ""}, PeerLane::kReplication, asked, client_world_.now() + 20s
            );
            asked.session_id = read.value().session_id;
            ++asked.session_epoch;
            asked.topics.clear();
            for (const auto& topic : read->responses)
                has_read = !topic.partitions.at(0).records->empty();
        }
    });
    simulator_.run_for(60s + 100ms);
    EXPECT_EQ(in_sync(at), 3U);
    const Instant sent = simulator_.now();
    write(1);
    ASSERT_TRUE(run_until([&] { return has_read; }));
    EXPECT_LT(simulator_.now() - sent, 200ms);
    simulator_.settle();
    stop_asking();
}

TEST_F(ReplicationTest, AFollowerHasItsWholeLagTimeAfterALongRest) {
    start_all(3);
    create_topic({}, 200);
    // The append that begins a journal generation needs two syncs, which exceed the lag time below.
    write(1);
    simulator_.run_for(1s);
    write(1);
    const std::size_t at = leader();
    const std::int32_t epoch = state(at, kTopic)->partition_epoch;
    const std::size_t slow = 3 - at - (controller() == at ? follower() : controller());
    for (int i = 0; i < 10; ++i) {
        simulator_.run_for(20s + i * 700ms);
        nodes_[slow]->disk.faults.sync_latency = 4s;
        write(1);
        nodes_[slow]->disk.faults.sync_latency = 1ms;
    }
    EXPECT_EQ(state(at, kTopic)->partition_epoch, epoch) << "the ISR has changed";
    stop_asking();
}

TEST_F(ReplicationTest, AfterACrashOnlyTopicsThatAskForItAreSynced) {
    start_all(3);
    create_topic({{"sealane.flush", "os"}});
    write(3);
    const std::size_t victim = follower();
    const auto durable_after_crash = [&] {
        wait_serving(victim);
        EXPECT_EQ(replica(victim)->log_end(), Offset(3));
        return replica(victim)->log().durable_offset();
    };
    const auto crash_process = [&] {
        drop(*nodes_[victim]);
        network_.reset_host(host(victim));
    };
    crash_process();
    start(victim);
    EXPECT_EQ(durable_after_crash(), Offset(0));
    ASSERT_TRUE(run_until([&] { return in_sync(leader()) == 3 && !replica(victim)->compares(); }));

    crash_process();
    run([&]() -> Task<void> {
        client::ClusterClient cluster(client_world_, client_options());
        client::Admin admin(cluster);
        const Status done = co_await admin.alter_configs(
            {.name = kTopic},
            {{.key = "sealane.flush", .value = "synced"}},
            client_world_.now() + 30s
        );
        EXPECT_TRUE(done);
        co_await cluster.stop();
    });
    start(victim);
    EXPECT_EQ(durable_after_crash(), Offset(3));
    kill(victim);
    start(victim);
    EXPECT_EQ(durable_after_crash(), Offset(3));
    stop_asking();
}

TEST_F(ReplicationTest, ATopicThatTakesTheControllerLongIsAskedForOnce) {
    start_all(3);
    const std::size_t active = controller();
    nodes_[active]->disk.faults.sync_latency = 200ms;
    kafka::CreateTopicsRequest request;
    auto& topic = request.topics.emplace_back();
    topic.name = kTopic;
    topic.num_partitions = 300;
    topic.replication_factor = 3;
    const Instant asked = simulator_.now();
    run([&]() -> Task<void> {
        const auto answer = co_await ask((active + 1) % 3, request);
        EXPECT_EQ(answer.topics.at(0).error_code, ErrorCode::kNone);
    });
    EXPECT_GT(simulator_.now() - asked, 11s);
    stop_asking();
}

TEST_F(ReplicationTest, ConsumersAreSentToTheReplicaInTheirRack) {
    make(3);
    for (std::size_t i = 0; i < 3; ++i) {
        nodes_[i]->config.cluster.rack = "rack" + std::to_string(i);
        start(i);
    }
    for (std::size_t i = 0; i < 3; ++i) wait_serving(i);
    create_topic();
    write(3);
    const std::size_t at = leader();
    const std::size_t near = follower();
    run([&]() -> Task<void> {
        auto read = co_await ask(at, fetch(at, Offset(0), nodes_[near]->config.cluster.rack));
        EXPECT_EQ(
            read.responses.at(0).partitions.at(0).preferred_read_replica,
            nodes_[near]->config.node_id
        );
        EXPECT_TRUE(read.responses.at(0).partitions.at(0).records->empty());
        // The leader's own rack, and one that nobody is in.
        for (const std::string& rack : {nodes_[at]->config.cluster.rack, std::string("far")}) {
            read = co_await ask(at, fetch(at, Offset(0), rack));
            const auto& data = read.responses.at(0).partitions.at(0);
            EXPECT_EQ(data.preferred_read_replica, kNoBroker);
            EXPECT_FALSE(data.records->empty());
        }
    });
    stop_asking();
}

TEST_F(ReplicationTest, ConsumersStayAtTheLeaderWhereTheSelectorSaysSo) {
    make(3);
    for (std::size_t i = 0; i < 3; ++i) {
        nodes_[i]->config.cluster.rack = "rack" + std::to_string(i);
        nodes_[i]->config.cluster.selects_near_replicas = false;
        start(i);
    }
    for (std::size_t i = 0; i < 3; ++i) wait_serving(i);
    create_topic();
    write(3);
    run([&]() -> Task<void> {
        const std::string rack = nodes_[follower()]->config.cluster.rack;
        const auto read = co_await ask(leader(), fetch(leader(), Offset(0), rack));
        const auto& data = read.responses.at(0).partitions.at(0);
        EXPECT_EQ(data.preferred_read_replica, kNoBroker);
        EXPECT_FALSE(data.records->empty());
    });
    stop_asking();
}

TEST_F(ReplicationTest, AFormerLeaderGivesUpWhatNobodyElseHas) {
    start_all(3);
    create_topic();
    write(5);
    const std::size_t old = leader();
    for (std::size_t i = 0; i < 3; ++i) {
        if (i == old) continue;
        network_.cut(host(i), host(old));
        network_.cut(host(old), host(i));
    }
    run([&]() -> Task<void> {
        // Only its page cache promises these.
        (void)co_await ask(old, produce(old, 1, 3));
        (void)co_await ask(old, produce(old, 1, 4));
    });
    EXPECT_EQ(replica(old)->log_end(), Offset(12));
    ASSERT_TRUE(run_until([&] {
        for (std::size_t i = 0; i < 3; ++i) {
            if (i != old && replica(i)->leads()) return true;
        }
        return false;
    }));
    std::size_t next = 0;
    for (std::size_t i = 0; i < 3; ++i) {
        if (i != old && replica(i)->leads()) next = i;
    }
    run([&]() -> Task<void> { (void)co_await ask(next, produce(next, 1, 2)); });
    network_.heal_all();
    ASSERT_TRUE(run_until([&] { return in_sync(next) == 3 && !replica(old)->leads(); }));
    write(3);
    EXPECT_EQ(replica(next)->log_end(), Offset(10));
    expect_equal_logs();
    stop_asking();
}

// Of five brokers two die that hold the topic with the leader: the metadata quorum goes on.
class BelowTheMinimum : public ReplicationTest {
 protected:
    void SetUp() override {
        start_all(5);
        kafka::CreateTopicsRequest request;
        auto& topic = request.topics.emplace_back();
        topic.name = kTopic;
        topic.num_partitions = -1;
        topic.replication_factor = -1;
        topic.assignments.push_back({PartitionId(0), {BrokerId(1), BrokerId(2), BrokerId(3)}});
        run([&]() -> Task<void> { (void)co_await ask(0, request); });
        ASSERT_TRUE(run_until([&] { return leader() == 0 && in_sync(0) == 3; }));
        write(3);
        kill(1);
        kill(2);
    }
    ErrorCode produce_and(const std::function<void()>& meanwhile) {
        std::optional<ErrorCode> code;
        runtime::TaskGroup group(client_world_);
        group.spawn([&]() -> Task<void> {
            const auto answer = co_await ask(0, produce(0, -1));
            code = answer.responses.at(0).partition_responses.at(0).error_code;
        });
        EXPECT_TRUE(run_until([&] { return in_sync(0) == 1; }));
        simulator_.run_for(1s);
        EXPECT_FALSE(code) << "it may yet be replicated";
        meanwhile();
        EXPECT_TRUE(run_until([&] { return code.has_value(); }));
        simulator_.settle();
        return code.value_or(ErrorCode::kUnknownServerError);
    }
};

TEST_F(BelowTheMinimum, WhatWasWrittenBeforeIsAcknowledgedWhenAReplicaComesBack) {
    const ErrorCode code = produce_and([&] { start(1); });
    EXPECT_EQ(code, ErrorCode::kNone);
    stop_asking();
}

TEST_F(BelowTheMinimum, ItsProducerHearsOfTheTimeOutAndTheNextOneIsRefusedAtOnce) {
    EXPECT_EQ(produce_and([] {}), ErrorCode::kRequestTimedOut);
    run([&]() -> Task<void> {
        const Instant asked = client_world_.now();
        const auto answer = co_await ask(0, produce(0, -1));
        EXPECT_EQ(
            answer.responses.at(0).partition_responses.at(0).error_code,
            ErrorCode::kNotEnoughReplicas
        );
        EXPECT_LT(client_world_.now() - asked, 1s);
    });
    stop_asking();
}

TEST_F(ReplicationTest, DeleteRecordsIsAnsweredWhenAllReplicasHaveFollowed) {
    start_all(3);
    create_topic();
    write(6);
    run([&]() -> Task<void> {
        kafka::DeleteRecordsRequest request;
        request.timeout_ms = 20'000;
        auto& topic = request.topics.emplace_back();
        topic.name = kTopic;
        auto& partition = topic.partitions.emplace_back();
        partition.partition_index = PartitionId(0);
        partition.offset = Offset(4);
        const auto answer = co_await ask(leader(), std::move(request));
        const auto& result = answer.topics.at(0).partitions.at(0);
        EXPECT_EQ(result.error_code, ErrorCode::kNone);
        EXPECT_EQ(result.low_watermark, Offset(4));
        for (std::size_t i = 0; i < 3; ++i) EXPECT_EQ(replica(i)->log_start(), Offset(4));
    });
    stop_asking();
}

TEST_F(ReplicationTest, RecordsThatHaveAllExpiredLeaveTheFollowersDisksToo) {
    make(3);
    for (const auto& node : nodes_) node->config.retention_check_interval = 1s;
    for (std::size_t i = 0; i < 3; ++i) start(i);
    for (std::size_t i = 0; i < 3; ++i) wait_serving(i);
    create_topic({{"retention.ms", "5000"}});
    write(3);
    ASSERT_GT(replica(follower())->log().size_bytes(), 0U);
    for (std::size_t i = 0; i < 3; ++i) {
        EXPECT_TRUE(run_until([&] { return replica(i)->log().size_bytes() == 0; }, 20s)) << host(i);
        EXPECT_EQ(replica(i)->log_start(), Offset(3)) << host(i);
    }
    write(1);
    for (std::size_t i = 0; i < 3; ++i) EXPECT_EQ(replica(i)->log_end(), Offset(4)) << host(i);
}

TEST_F(ReplicationTest, AReplicaWhoseRecordsRotIsRepaired) {
    start_all(3);
    create_topic();
    write(20);
    const std::size_t victim = leader();
    simulator_.run_for(15s);  // checkpoints: everything is below the recovery point
    kill(victim);
    nodes_[victim]->disk.remove_tree("/data/journal");  // a replay would heal the segment
    const std::string name = "/data/orders-0/00000000000000000000.log";
    auto inode = nodes_[victim]->disk.open(name, runtime::OpenMode::kRead);
    ASSERT_TRUE(inode);
    (*inode)->flip_bit((*inode)->bytes().size() / 2);
    start(victim);
    wait_serving(victim);
    ASSERT_TRUE(run_until([&] { return leader() != victim && in_sync(leader()) == 3; }));
    ASSERT_TRUE(run_until([&] { return keeps_damaged_log(victim); }));
    ASSERT_TRUE(run_until([&] {
        return replica(victim) && replica(victim)->log_end() == Offset(20);
    }));
    ASSERT_TRUE(run_until([&] { return in_sync(leader()) == 3; }));
    run([&]() -> Task<void> {
        const auto read = co_await ask(victim, fetch(victim, Offset(0)));
        EXPECT_EQ(read.responses.at(0).partitions.at(0).error_code, ErrorCode::kNone);
    });
    write(3);
    expect_equal_logs();
    stop_asking();
}

// It stopped last and starts first, so it is the first choice for the leadership.
TEST_F(ReplicationTest, AReplicaWhoseDirectoryIsGoneDoesNotEraseTheOthers) {
    start_all(3);
    create_topic();
    write(20);
    for (std::size_t i = 0; i < 3; ++i) stop(i);
    nodes_[2]->disk.remove_tree("/data/orders-0");
    start(2);
    start(0);
    wait_serving(2);
    wait_serving(0);
    simulator_.run_for(10s);
    start(1);
    ASSERT_TRUE(run_until([&] { return leader() < 3 && in_sync(leader()) == 3; }));
    EXPECT_EQ(replica(leader())->log_end(), Offset(20));
    expect_equal_logs();
    stop_asking();
}

class LostReplicasTest : public ReplicationTest {
 protected:
    // Restarts all brokers without the directories of the last `count` to stop, which leaves no
    // eligible replica. Returns the log end after an unclean election.
    Offset elect_after_losing(std::size_t count) {
        start_all(3);
        create_topic();
        write(20);
        std::vector<std::size_t> order;  // the replica list, backwards
        for (const BrokerId id : state(0, kTopic)->replicas)
            order.insert(order.begin(), static_cast<std::size_t>(id.value - 1));
        for (const std::size_t i : order) stop(i);
        for (const std::size_t i : order | std::views::drop(3 - count))
            nodes_[i]->disk.remove_tree("/data/orders-0");
        for (const std::size_t i : order) start(i);
        EXPECT_TRUE(run_until([&] { return serves(0) && serves(1) && serves(2); }));
        simulator_.run_for(10s);
        EXPECT_EQ(leader(), 3U);
        run([&]() -> Task<void> {
            kafka::ElectLeadersRequest unclean;
            unclean.election_type = 1;
            unclean.topic_partitions = {{kTopic, {PartitionId(0)}}};
            EXPECT_EQ((co_await ask(controller(), unclean)).error_code, ErrorCode::kNone);
        });
        const bool is_led = run_until([&] { return leader() < 3 && in_sync(leader()) == 3; });
        stop_asking();
        return is_led ? replica(leader())->log_end() : kNoOffset;
    }
};

TEST_F(LostReplicasTest, AnUncleanElectionPrefersAReplicaThatKeptItsDirectory) {
    EXPECT_EQ(elect_after_losing(2), Offset(20));
}

TEST_F(LostReplicasTest, APartitionThatIsGoneEverywhereBeginsAnewWithAnUncleanElection) {
    EXPECT_EQ(elect_after_losing(3), Offset(0));
}

TEST_F(ReplicationTest, AMissingDirectoryOfADeletedTopicIsForgotten) {
    start_all(3);
    create_topic();
    stop(2);
    nodes_[2]->disk.remove_tree("/data/orders-0");
    run([&]() -> Task<void> {
        client::ClusterClient cluster(client_world_, client_options());
        client::Admin admin(cluster);
        EXPECT_TRUE(co_await admin.delete_topic(kTopic, client_world_.now() + 20s));
        co_await cluster.stop();
    });
    start(2);
    wait_serving(2);
    EXPECT_TRUE(services(2).partitions.directory().failed().empty());
    stop_asking();
}

TEST_F(ReplicationTest, ALeaderWhoseRecordsRotHandsOver) {
    start_all(3);
    create_topic();
    write(20);
    const std::size_t victim = leader();
    for (std::size_t i = 0; i < 3; ++i) stop(i);
    start(victim);
    start(victim == 0 ? 1 : 0);
    start(victim == 2 ? 1 : 2);
    for (std::size_t i = 0; i < 3; ++i) wait_serving(i);
    ASSERT_TRUE(run_until([&] { return leader() < 3 && in_sync(leader()) == 3; }));
    const std::string name = "/data/orders-0/00000000000000000000.log";
    auto inode = nodes_[victim]->disk.open(name, runtime::OpenMode::kRead);
    ASSERT_TRUE(inode);
    (*inode)->flip_bit((*inode)->bytes().size() / 2);
    // Nobody has looked there since: a reader finds it, is served nothing of it, and sets it off.
    run([&]() -> Task<void> {
        const auto read = co_await ask(victim, fetch(victim, Offset(10)));
        const auto& data = read.responses.at(0).partitions.at(0);
        // Retriable: another replica is about to lead.
        EXPECT_EQ(data.error_code, ErrorCode::kKafkaStorageError);
        EXPECT_TRUE(data.records->empty());
    });
    ASSERT_TRUE(run_until([&] {
        const PartitionPtr here = replica(victim);
        return leader() < 3 && leader() != victim && here != nullptr && !here->damage() &&
               here->log_end() == Offset(20) && in_sync(leader()) == 3;
    }));
    write(3);
    expect_equal_logs();
    stop_asking();
}

TEST_F(ReplicationTest, AReplicaWhoseProducersComeFromARottenBatchIsRepaired) {
    start_all(3);
    create_topic();
    write(200);
    simulator_.run_for(10s);  // a checkpoint: recovery does not look at the first batches
    const std::size_t victim = follower();
    kill(victim);
    const std::string name = "/data/orders-0/00000000000000000000.log";
    auto inode = nodes_[victim]->disk.open(name, runtime::OpenMode::kRead);
    ASSERT_TRUE(inode);
    constexpr std::size_t kInProducerId = 49;
    (*inode)->flip_bit(kInProducerId);
    // While the partition has no leader, the repair would set nothing aside.
    ASSERT_TRUE(run_until([&] { return leader() < 3 && in_sync(leader()) == 2; }));
    start(victim);
    ASSERT_TRUE(run_until([&] { return keeps_damaged_log(victim) && in_sync(leader()) == 3; }));
    expect_equal_logs();
    stop_asking();
}

TEST_F(ReplicationTest, ReplicationGoesOnThroughRestartsOfEveryBroker) {
    start_all(3);
    create_topic({{"segment.bytes", "2048"}});
    for (std::size_t round = 0; round < 6; ++round) {
        const std::size_t victim = round % 3;
        write(10);
        kill(victim);
        ASSERT_TRUE(run_until([&] { return leader() < 3 && in_sync(leader()) == 2; }));
        write(10);
        start(victim);
        wait_serving(victim);
        ASSERT_TRUE(run_until([&] { return leader() < 3 && in_sync(leader()) == 3; }));
    }
    expect_equal_logs();
    EXPECT_EQ(replica(leader())->high_watermark(), Offset(120));
    stop_asking();
}

// In virtual time: the round trip is 40 ms, and an answer holds 1 KiB.
TEST_F(ReplicationTest, AFarFollowerCatchesUpFasterThanAnAnswerARoundTrip) {
    make(3);
    for (const auto& node : nodes_) node->config.cluster.replica_fetch_max_bytes = 1024;
    for (std::size_t i = 0; i < 3; ++i) start(i);
    for (std::size_t i = 0; i < 3; ++i) wait_serving(i);
    create_topic();
    const std::size_t victim = follower();
    kill(victim);
    ASSERT_TRUE(run_until([&] { return leader() < 3 && in_sync(leader()) == 2; }));
    const Offset before = replica(leader())->log_end();
    write(1500);
    const auto bytes = replica(leader())->log().size_bytes();
    network_.latency_min = network_.latency_max = 20ms;
    start(victim);
    wait_serving(victim);
    const Instant begun = simulator_.now();
    const Offset end = replica(leader())->log_end();
    EXPECT_EQ(end - before, 1500);
    ASSERT_TRUE(run_until([&] { return replica(victim) && replica(victim)->log_end() == end; }));
    const auto round_trips = static_cast<std::int64_t>(bytes / 1024);
    EXPECT_GT(round_trips, 90);
    EXPECT_LT(simulator_.now() - begun, round_trips * 40ms / 2);
    ASSERT_TRUE(run_until([&] { return in_sync(leader()) == 3; }));
    expect_equal_logs();
    stop_asking();
}

// In virtual time: the round trip is 40 ms.
TEST_F(ReplicationTest, AFarFollowerThatWasKilledNeedsNoRoundTripForEachPartition) {
    constexpr std::int32_t kPartitions = 200;
    start_all(3);
    create_topic({{"sealane.flush", "os"}}, kPartitions);
    const auto all_have = [&](std::size_t seen_from, std::size_t members) {
        return std::ranges::all_of(
            services(seen_from).metadata.image()->topic(kTopic)->partitions,
            [&](const PartitionState& one) { return one.isr.size() == members; }
        );
    };
    run([&]() -> Task<void> {
        for (std::int32_t number = 0; number < kPartitions; ++number) {
            const std::size_t to = index_of(state(0, kTopic, number)->leader);
            kafka::ProduceRequest request = produce(to, -1);
            request.topic_data[0].partition_data[0].index = PartitionId(number);
            const auto answer = co_await ask(to, std::move(request));
            EXPECT_EQ(
                answer.responses.at(0).partition_responses.at(0).error_code, ErrorCode::kNone
            );
        }
    });
    const std::size_t witness = controller();
    const std::size_t victim = (witness + 1) % 3;
    // The process alone: what it wrote is still there, and has to be compared.
    drop(*nodes_[victim]);
    network_.reset_host(host(victim));
    ASSERT_TRUE(run_until([&] { return all_have(witness, 2); }));
    network_.latency_min = network_.latency_max = 20ms;
    start(victim);
    wait_serving(victim);
    const auto compared = std::ranges::count_if(services(victim).partitions.all(), [](auto& one) {
        return one.second->log().trusted_end() < one.second->log_end();
    });
    EXPECT_GT(compared, kPartitions / 2);
    const Instant begun = simulator_.now();
    ASSERT_TRUE(run_until([&] { return all_have(witness, 3); }));
    EXPECT_LT(simulator_.now() - begun, 30 * 40ms);
    stop_asking();
}

TEST_F(ReplicationTest, ThrottlesSetAtRunTimeBoundWhatCatchingUpTakes) {
    constexpr std::int64_t kRate = 1000;
    make(3);
    for (const auto& node : nodes_) node->config.cluster.replica_fetch_max_bytes = 1024;
    for (std::size_t i = 0; i < 3; ++i) start(i);
    for (std::size_t i = 0; i < 3; ++i) wait_serving(i);
    create_topic(
        {{"leader.replication.throttled.replicas", "*"},
         {"follower.replication.throttled.replicas", "*"}}
    );
    for (const std::string key : {"leader", "follower"}) {
        SCOPED_TRACE(key);
        const std::size_t late = follower();
        stop(late);
        ASSERT_TRUE(run_until([&] { return leader() < nodes_.size() && in_sync(leader()) == 2; }));
        const Offset before = replica(leader())->log_end();
        write(200);
        const std::size_t bytes = replica(leader())->log().size_bytes();
        const double share = 200.0 / static_cast<double>(before.value + 200);
        kafka::IncrementalAlterConfigsRequest request;
        auto& resource = request.resources.emplace_back();
        resource.resource_type = kBrokerResource;
        resource.configs.push_back({key + ".replication.throttled.rate", 0, std::to_string(kRate)});
        run([&]() -> Task<void> {
            const auto answer = co_await ask(leader(), request);
            EXPECT_EQ(answer.responses.at(0).error_code, ErrorCode::kNone);
        });
        start(late);
        wait_serving(late);
        const Instant began = client_world_.now();
        ASSERT_TRUE(run_until([&] { return in_sync(leader()) == 3; }, 600s));
        const double seconds = std::chrono::duration<double>(client_world_.now() - began).count();
        // The first answers come before the rate is used up.
        EXPECT_GT(seconds, 0.5 * share * static_cast<double>(bytes) / kRate);
        resource.configs.front().config_operation = 1;
        resource.configs.front().value.reset();
        run([&]() -> Task<void> {
            const auto answer = co_await ask(leader(), request);
            EXPECT_EQ(answer.responses.at(0).error_code, ErrorCode::kNone);
        });
    }
    expect_equal_logs();
    stop_asking();
}

// A kill -9, and a disk that dropped a write which it had confirmed: each checksum is right.
TEST_F(ReplicationTest, AHoleThatACrashLeftIsFilledFromTheLeader) {
    make(3);
    // With a journal, no sync of the segment confirms these writes, and a replay fills the hole.
    for (const auto& node : nodes_) node->config.journal_bytes = 0;
    for (std::size_t i = 0; i < 3; ++i) start(i);
    for (std::size_t i = 0; i < 3; ++i) wait_serving(i);
    create_topic();
    write(20);
    const std::size_t victim = leader();
    kill(victim);
    const std::string name = "/data/orders-0/00000000000000000000.log";
    auto inode = nodes_[victim]->disk.open(name, runtime::OpenMode::kRead);
    ASSERT_TRUE(inode);
    std::vector<std::byte> bytes((*inode)->bytes().begin(), (*inode)->bytes().end());
    const std::size_t size = kafka::RecordBatchView::parse(bytes)->size();
    ASSERT_GE(bytes.size(), 20 * size);
    const auto hole = bytes.begin() + static_cast<std::ptrdiff_t>(7 * size);
    bytes.erase(hole, hole + static_cast<std::ptrdiff_t>(size));
    (*inode)->write(0, bytes);
    (*inode)->truncate(bytes.size());
    ASSERT_TRUE(run_until([&] { return leader() < 3 && leader() != victim; }));
    start(victim);
    wait_serving(victim);
    ASSERT_TRUE(run_until([&] { return in_sync(leader()) == 3; }));
    write(3);
    expect_equal_logs();
    EXPECT_EQ(replica(victim)->log().trusted_end(), replica(victim)->log_end());
    stop_asking();
}

TEST_F(ReplicationTest, AReplicaIsAddedToALogThatStartsInsideABatch) {
    start_all(3);
    create_topic();
    run([&]() -> Task<void> {
        const auto answer = co_await ask(leader(), produce(leader(), -1, 10));
        EXPECT_EQ(answer.responses.at(0).partition_responses.at(0).error_code, ErrorCode::kNone);
        kafka::DeleteRecordsRequest request;
        request.timeout_ms = 20'000;
        auto& topic = request.topics.emplace_back();
        topic.name = kTopic;
        auto& partition = topic.partitions.emplace_back();
        partition.partition_index = PartitionId(0);
        partition.offset = Offset(4);
        (void)co_await ask(leader(), std::move(request));
    });
    const std::size_t victim = follower();
    kill(victim);
    nodes_[victim]->disk = simulation::Disk();
    start(victim);
    wait_serving(victim);
    ASSERT_TRUE(run_until([&] {
        return replica(victim) && replica(victim)->log_end() == Offset(10) &&
               in_sync(leader()) == 3;
    }));
    EXPECT_EQ(replica(victim)->log_start(), Offset(4));
    write(3);
    expect_equal_logs();
    stop_asking();
}

// Sound records that are not the leader's: no checksum tells, only comparing does.
TEST_F(ReplicationTest, AReplicaThatDiffersFromItsLeaderIsCopiedAnew) {
    make(3);
    for (std::size_t i = 0; i < 3; ++i) {
        nodes_[i]->config.cluster.scrub_interval = 30s;
        nodes_[i]->config.cluster.scrub_bytes = 1 << 20;
        start(i);
    }
    for (std::size_t i = 0; i < 3; ++i) wait_serving(i);
    create_topic();
    write(20);
    const std::size_t victim = follower();
    stop(victim);
    const std::string directory = "/data/orders-0/00000000000000000000";
    auto inode = nodes_[victim]->disk.open(directory + ".log", runtime::OpenMode::kRead);
    ASSERT_TRUE(inode);
    std::vector<std::byte> bytes((*inode)->bytes().begin(), (*inode)->bytes().end());
    const std::size_t size = kafka::RecordBatchView::parse(bytes)->size();
    // Batch 3 takes the place of batch 5, under its offset.
    std::copy_n(
        bytes.begin() + static_cast<std::ptrdiff_t>(3 * size),
        size,
        bytes.begin() + static_cast<std::ptrdiff_t>(5 * size)
    );
    store_be<std::int64_t>(bytes.data() + 5 * size, 5);
    (*inode)->write(0, bytes);
    // The digest is as if it had been written so: the index and it are made anew.
    for (const char* suffix : {".index", ".timeindex", ".digest"}) {
        ASSERT_TRUE(nodes_[victim]->disk.remove(directory + suffix));
    }
    start(victim);
    wait_serving(victim);
    ASSERT_TRUE(run_until([&] { return leader() < 3 && in_sync(leader()) == 3; }));
    // Either log may be the wrong one, so this one is kept as a possible loss.
    ASSERT_TRUE(run_until([&] { return keeps_damaged_log(victim, "-lost"); }));
    ASSERT_TRUE(run_until([&] {
        return replica(victim) && replica(victim)->log_end() == Offset(20) &&
               in_sync(leader()) == 3;
    }));
    write(3);
    expect_equal_logs();
    stop_asking();
}

TEST_F(ReplicationTest, ALeaderThatIsCutOffDoesNotApplyARetentionThatMayHaveChanged) {
    make(3);
    for (std::size_t i = 0; i < 3; ++i) {
        nodes_[i]->config.retention_check_interval = 1s;
        start(i);
    }
    for (std::size_t i = 0; i < 3; ++i) wait_serving(i);
    create_topic({{"retention.ms", "30000"}});
    write(20);
    const std::size_t old = leader();
    const std::size_t other = follower();
    for (std::size_t i = 0; i < 3; ++i) {
        if (i == old) continue;
        network_.cut(host(i), host(old));
        network_.cut(host(old), host(i));
    }
    simulator_.run_for(60s);
    EXPECT_EQ(replica(other)->log_start(), Offset(20));
    EXPECT_EQ(replica(old)->log_start(), Offset(0));
    network_.heal_all();
    EXPECT_TRUE(run_until([&] { return replica(old)->log_start() == Offset(20); }));
    stop_asking();
}

// Others that leave at the same time make it a leader: nothing that an operator must know.
TEST_F(ReplicationTest, ANodeThatStopsTakesNoRolesAnyMore) {
    start_all(3);
    create_topic();
    ASSERT_TRUE(run_until([&] { return leader() < 3; }));
    const std::size_t stopping = leader();
    PartitionTable& table = services(stopping).partitions;
    const auto image = services(stopping).metadata.image();
    table.close();
    run([&]() -> Task<void> {
        const Status followed = co_await table.follow(nullptr, image);
        EXPECT_TRUE(followed) << (followed ? "" : followed.error().to_string());
    });
}

}  // namespace
}  // namespace sealane::broker
