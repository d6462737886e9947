// Liveness, readiness and "safe to restart" of real brokers in virtual time.

#include "tests/unit/broker/replication/one_topic_cluster.hpp"

#include <gmock/gmock.h>

namespace sealane::broker {
namespace {

using testing::HasSubstr;

class NodeHealthTest : public OneTopicCluster {
 protected:
    NodeHealthTest() { configs_.clear(); }
    Result<std::string> safe_to_restart(std::size_t index) {
        std::optional<Result<std::string>> answer;
        nodes_[index]->tasks->spawn([&]() -> runtime::Task<void> {
            answer = co_await health(index).check_safe_to_restart();
        });
        EXPECT_TRUE(run_until([&] { return answer.has_value(); }, 5s));
        return answer.value_or(fail(ErrorCode::kDeadlineExceeded));
    }
    std::string why_unsafe(std::size_t index) {
        const auto safe = safe_to_restart(index);
        return safe ? "it is safe" : safe.error().detail();
    }
};

TEST_F(NodeHealthTest, ARestartedBrokerIsReadyOnlyWhenItIsInSync) {
    create_topic();
    const std::size_t at = leader();
    const std::size_t away = (at + 1) % 3;
    stop(away);
    for (int i = 0; i < 20; ++i) ASSERT_EQ(produce(at, 400'000), ErrorCode::kNone);
    nodes_[away]->config.cluster.replica_fetch_max_bytes = 500'000;
    nodes_[away]->disk.faults.sync_latency = 200ms;
    start(away);
    wait_serving(away);
    ASSERT_FALSE(health(away).check_replicas());
    EXPECT_EQ(
        health(away).check_replicas().error().detail(), "out of sync in 1 partition (orders-0)"
    );
    EXPECT_THAT(why_unsafe(at), HasSubstr("acks=all stops for 1 partition (orders-0)"));
    ASSERT_TRUE(run_until([&] { return health(away).is_ready(); }));
    EXPECT_EQ(replica(away)->log_end(), replica(at)->log_end());
    simulator_.run_for(2s);
    EXPECT_EQ(safe_to_restart(at), "");
}

TEST_F(NodeHealthTest, WithoutAQuorumABrokerIsAliveButNotReady) {
    create_topic();
    kill(1);
    kill(2);
    ASSERT_TRUE(run_until([&] { return !health(0).is_ready(); }, 6s));
    simulator_.run_for(10s);
    ASSERT_FALSE(health(0).check_quorum());
    EXPECT_THAT(health(0).check_quorum().error().detail(), HasSubstr("reaches 1 of 3 voters"));
    EXPECT_TRUE(health(0).check_alive());
    EXPECT_THAT(why_unsafe(0), HasSubstr("not known"));
}

// No replica can catch up with a partition that has no leader, so readiness must not wait for it.
TEST_F(NodeHealthTest, AClusterStartsFromColdWithoutItsLastLeader) {
    create_topic();
    const std::size_t last = leader();
    kill((last + 1) % 3);
    ASSERT_TRUE(run_until([&] { return !in_sync_as_seen(last, (last + 1) % 3); }));
    kill((last + 2) % 3);
    kill(last);
    start((last + 1) % 3);
    start((last + 2) % 3);
    ASSERT_TRUE(run_until([&] {
        return health((last + 1) % 3).is_ready() && health((last + 2) % 3).is_ready();
    }));
    start(last);
    EXPECT_TRUE(run_until([&] { return all_ready() && in_sync() == 3; }));
}

TEST_F(NodeHealthTest, TheQuorumMustBeAbleToSpareTheNode) {
    start_all(3);
    simulator_.run_for(2s);
    EXPECT_EQ(safe_to_restart(0), "");
    stop(2);
    simulator_.run_for(3s);
    EXPECT_THAT(why_unsafe(0), HasSubstr("voters are down or behind: 3"));
}

TEST_F(NodeHealthTest, APartitionWithOneReplicaIsNamedAndBlocksNoRestart) {
    create_topic(1);
    simulator_.run_for(2s);
    EXPECT_THAT(safe_to_restart(leader()).value_or("unsafe"), HasSubstr("1 partition (orders-0)"));
}

TEST_F(NodeHealthTest, AFailedMetadataLogEndsLiveness) {
    create_topic();
    const std::size_t broken = (controller() + 1) % 3;
    nodes_[broken]->disk.faults.bad_paths = "__cluster_metadata";
    set_topic_config("retention.ms", "1000000");
    ASSERT_TRUE(run_until([&] { return !health(broken).check_alive(); }, 10s));
    EXPECT_EQ(conditions(broken), "metadata-failed");
}

TEST_F(NodeHealthTest, AnOfflineLogIsReported) {
    create_topic(1);
    const std::size_t at = leader();
    nodes_[at]->disk.faults.bad_paths = kTopic;
    EXPECT_EQ(produce(at), ErrorCode::kKafkaStorageError);
    nodes_[at]->disk.faults = {};
    simulator_.run_for(10s);
    EXPECT_EQ(conditions(at), "log-offline") << "a failed sync is not retried";
}

TEST_F(NodeHealthTest, AFutureTimestampThatHoldsBackRetentionIsReported) {
    configs_ = {{"message.timestamp.after.max.ms", "999999999999"}, {"retention.ms", "1000"}};
    create_topic(1);
    const std::size_t at = leader();
    timestamps_ahead_ms_ = 1000LL * 3'600'000;
    ASSERT_EQ(produce(at), ErrorCode::kNone);
    ASSERT_TRUE(run_until([&] { return conditions(at) == "future-timestamp"; }, 6min));
    EXPECT_THAT(health(at).conditions()[0].message, HasSubstr("offset 1 of orders-0"));

    // What cluster health advises must help, although the record's segment holds later ones.
    timestamps_ahead_ms_ = 0;
    ASSERT_EQ(produce(at), ErrorCode::kNone);
    administer([](client::Admin& admin, Instant deadline) -> runtime::Task<Status> {
        SEALANE_CO_CHECK(
            co_await admin.delete_records({kTopic, PartitionId(0)}, Offset(2), deadline)
        );
        co_return Status{};
    });
    EXPECT_TRUE(run_until([&] { return replica(at)->log_start() == Offset(3); }, 6min));
    EXPECT_EQ(conditions(at), "");
}

TEST_F(NodeHealthTest, OneClockThatIsAheadIsReportedAndDeletesNothing) {
    configs_ = {{"retention.ms", "3600000"}};
    create_topic();
    const std::size_t at = leader();
    nodes_[at]->clock.jump(to_ms(2h));
    simulator_.run_for(6min);
    EXPECT_EQ(replica(at)->log_start(), Offset(0));
    EXPECT_EQ(conditions(at), "clock-skew");
    EXPECT_EQ(conditions((at + 1) % 3), "");

    nodes_[(at + 1) % 3]->clock.jump(to_ms(2h));
    EXPECT_TRUE(run_until([&] { return replica(at)->log_start() == Offset(1); }, 6min));
}

TEST_F(NodeHealthTest, OneClockThatIsBehindDoesNotBackdateRecords) {
    configs_ = {
        {"retention.ms", "3600000"},
        {"message.timestamp.type", "LogAppendTime"},
        {"segment.bytes", "4096"}
    };
    create_topic();
    const std::size_t at = leader();
    simulator_.run_for(2s);
    nodes_[at]->clock.jump(-to_ms(2h));
    for (int i = 0; i < 3; ++i) ASSERT_EQ(produce(at, 3000), ErrorCode::kNone);
    const auto last = replica(at)->log_end();
    std::optional<TimestampOffset> newest;
    nodes_[at]->tasks->spawn([&]() -> runtime::Task<void> {
        const WallTime recent{client_world_.wall().ms - 1000};
        newest = *co_await replica(at)->log().offset_for_timestamp(recent, last);
    });
    ASSERT_TRUE(run_until([&] { return newest.has_value(); }, 1s));
    EXPECT_EQ(newest->offset, Offset(1));
}

class LostReplica : public NodeHealthTest {
 protected:
    // Restarts the only replica's broker without that directory and without these files.
    std::size_t lose_only_replica(std::initializer_list<const char*> files) {
        make(3);
        for (std::size_t i = 0; i < 3; ++i) {
            nodes_[i]->config.retention_check_interval = 1s;
            nodes_[i]->config.cluster.set_aside_retention = 2min;
            start(i);
        }
        for (std::size_t i = 0; i < 3; ++i) wait_serving(i);
        create_topic(1);
        const std::size_t at = leader();
        stop(at);
        nodes_[at]->disk.remove_tree("/data/orders-0");
        for (const char* file : files)
            EXPECT_TRUE(nodes_[at]->disk.remove(std::string("/data/") + file));
        start(at);
        wait_serving(at);
        return at;
    }
};

TEST_F(LostReplica, IsReportedEvenIfTheCheckpointsAreGone) {
    const std::size_t at =
        lose_only_replica({"recovery-point-offset-checkpoint", "durable-offset-checkpoint"});
    ASSERT_EQ(conditions(at), "records-lost");
    EXPECT_THAT(health(at).conditions()[0].message, HasSubstr("orders-0"));
}

TEST_F(LostReplica, ItsNoteAgesAcrossRestartsAndNotByTheWallClock) {
    const std::size_t at = lose_only_replica({});
    simulator_.run_for(80s);
    stop(at);
    for (const auto& node : nodes_) node->clock.jump(to_ms(30 * 24h));
    start(at);
    wait_serving(at);
    simulator_.run_for(20s);
    EXPECT_EQ(conditions(at), "records-lost");
    simulator_.run_for(30s);
    EXPECT_EQ(conditions(at), "");
}

class AdvertisedAddresses : public NodeHealthTest {
 protected:
    void advertise(std::size_t index, const std::string& name) {
        nodes_[index]->config.listeners[0].advertised = runtime::Endpoint{name, kPort, ""};
    }
    void restart_advertising(std::size_t index, const std::string& name) {
        stop(index);
        advertise(index, name);
        start(index);
        wait_serving(index);
    }
    std::string complaint(std::size_t index) {
        const Status reached = health(index).check_address();
        return reached ? "" : reached.error().detail();
    }
    static std::string pod(std::size_t index) { return "pod" + std::to_string(index + 1); }
    // As a DNS server that follows the brokers' readiness, and looks at it at this interval.
    void publish_ready_brokers(Duration interval, Duration total) {
        auto& listeners = network_.listeners();
        for (const Instant end = simulator_.now() + total; simulator_.now() < end;) {
            for (std::size_t i = 0; i < 3; ++i) {
                const std::string port = ":" + std::to_string(kPort);
                listeners.erase(pod(i) + port);
                if (health(i).is_ready()) listeners[pod(i) + port] = listeners.at(host(i) + port);
            }
            simulator_.run_for(interval);
        }
    }
    void start_from_cold_as_pods() {
        start_all(3);
        administer([](client::Admin& admin, Instant deadline) {
            client::NewTopic topic;
            topic.name = kTopic;
            topic.partitions = 3;
            topic.configs = {{"min.insync.replicas", "1"}};
            return admin.create_topic(topic, deadline);
        });
        simulator_.run_for(2s);
        for (std::size_t i = 0; i < 3; ++i) advertise(i, pod(i));
        for (std::size_t i = 0; i < 3; ++i) kill(i);
        for (std::size_t i = 0; i < 3; ++i) start(i);
        for (std::size_t i = 0; i < 3; ++i) wait_serving(i);
    }
    bool all_in_sync() {
        return std::ranges::all_of(std::array{0, 1, 2}, [&](std::int32_t partition) {
            return state(0, kTopic, partition)->isr.size() == 3;
        });
    }
};

TEST_F(AdvertisedAddresses, TheAddressOfAnotherBrokerFailsReadinessAtOnce) {
    create_topic();
    restart_advertising(2, host(0));
    ASSERT_TRUE(run_until([&] { return !complaint(2).empty(); }, 2s));
    EXPECT_THAT(
        complaint(2), HasSubstr("broker 3 at its advertised address b1:9092: another node")
    );
    EXPECT_FALSE(run_until([&] { return health(2).is_ready(); }, 6min));
    EXPECT_EQ(conditions(1), "wrong-address isolated");
    restart_advertising(2, host(2));
    // The demotion ends 5 s after the fault.
    EXPECT_TRUE(run_until([&] { return all_ready() && conditions(1).empty(); }, 10s));
}

TEST_F(AdvertisedAddresses, LocalhostEverywhereFailsEveryBroker) {
    make(3);
    for (std::size_t i = 0; i < 3; ++i) advertise(i, "localhost");
    for (std::size_t i = 0; i < 3; ++i) start(i);
    for (std::size_t i = 0; i < 3; ++i) wait_serving(i);
    simulator_.run_for(2s);
    for (std::size_t i = 0; i < 3; ++i) EXPECT_THAT(complaint(i), HasSubstr("no other broker"));
}

TEST_F(AdvertisedAddresses, AnUnreachableAddressFailsReadinessAfterItsWindow) {
    create_topic();
    restart_advertising(2, "typo");
    simulator_.run_for(2s);
    EXPECT_EQ(conditions(0), "unreachable-address");
    ASSERT_TRUE(run_until([&] { return !complaint(2).empty(); }, 35s));
    EXPECT_THAT(complaint(2), HasSubstr("cannot reach broker 3 at its advertised address typo"));
    EXPECT_EQ(complaint(0), "");
    EXPECT_FALSE(run_until([&] { return health(2).is_ready(); }, 290s));
}

TEST_F(AdvertisedAddresses, NamesThatResolveOnlyForReadyBrokersDoNotBlockAColdStart) {
    start_from_cold_as_pods();
    publish_ready_brokers(5s, 40s);
    EXPECT_TRUE(all_in_sync());
    EXPECT_FALSE(run_until([&] { return !all_ready(); }, 60s));
}

TEST_F(AdvertisedAddresses, NamesThatMissTheFirstWindowGetAnother) {
    start_from_cold_as_pods();
    simulator_.run_for(90s);
    for (std::size_t i = 0; i < 3; ++i) EXPECT_FALSE(health(i).is_ready());
    publish_ready_brokers(5s, 6min);
    EXPECT_TRUE(all_in_sync() && all_ready());
}

}  // namespace
}  // namespace sealane::broker
