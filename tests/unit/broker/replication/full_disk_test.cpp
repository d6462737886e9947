// Three real brokers in virtual time whose disks are full for a while: who leads, who is in sync,
// and what producers are told.

#include "common/client/committed_offsets.hpp"
#include "common/client/group_consumer.hpp"
#include "common/client/list_offsets.hpp"
#include "common/client/transactional_producer.hpp"
#include "common/kafka/messages/offsets.hpp"
#include "tests/unit/broker/replication/one_topic_cluster.hpp"

namespace sealane::broker {
namespace {

using FullDiskTest = OneTopicCluster;

TEST_F(FullDiskTest, ALeaderHandsOverAndComesBackWhenThereIsRoom) {
    create_topic();
    lead_elsewhere_than_the_controller();
    const std::size_t full = leader();
    const Instant began = simulator_.now();
    fill(full);
    EXPECT_EQ(produce(full), ErrorCode::kNotLeaderOrFollower);
    ASSERT_TRUE(run_until([&] { return leader() < 3 && leader() != full; }));
    EXPECT_LT(simulator_.now() - began, 1s);
    const std::size_t next = leader();
    EXPECT_EQ(produce(next), ErrorCode::kNone);
    EXPECT_FALSE(in_sync_as_seen(next, full));
    // Nobody elects it while it cannot write, however long it has everything there is.
    simulator_.run_for(20s);
    EXPECT_FALSE(in_sync_as_seen(next, full));
    EXPECT_EQ(leader(), next);
    free(full);
    ASSERT_TRUE(run_until([&] { return in_sync_as_seen(next, full); }, 10s));
    EXPECT_EQ(replica(full)->log_end(), replica(next)->log_end());
}

TEST_F(FullDiskTest, AFollowerHoldsNobodyUp) {
    create_topic();
    lead_elsewhere_than_the_controller();
    const std::size_t at = leader();
    std::size_t full = 0;
    while (full == at || full == controller()) ++full;
    fill(full);
    const Instant began = simulator_.now();
    EXPECT_EQ(produce(at), ErrorCode::kNone);
    EXPECT_LT(simulator_.now() - began, 1s);
    EXPECT_FALSE(in_sync_as_seen(at, full));
    EXPECT_EQ(produce(at), ErrorCode::kNone);
    free(full);
    ASSERT_TRUE(run_until([&] { return in_sync_as_seen(at, full); }, 10s));
    EXPECT_EQ(replica(full)->log_end(), replica(at)->log_end());
}

// It decides its own withdrawal, with the room that is kept for metadata.
TEST_F(FullDiskTest, AControllerWithAFullDiskGoesOnControlling) {
    create_topic();
    ASSERT_TRUE(run_until([&] { return controller() < 3; }));
    const std::size_t full = controller();
    fill(full);
    (void)produce(leader());
    ASSERT_TRUE(run_until([&] {
        return leader() < 3 && leader() != full && !in_sync_as_seen(leader(), full);
    }));
    EXPECT_EQ(produce(leader()), ErrorCode::kNone);
    EXPECT_EQ(controller(), full);
    free(full);
    ASSERT_TRUE(run_until([&] { return in_sync_as_seen(leader(), full); }, 30s));
}

// Leadership goes round once, and stays with the last.
TEST_F(FullDiskTest, FullDisksEverywhereMoveLeadershipOnlyOnce) {
    create_topic();
    const LeaderEpoch before = state(0, kTopic)->leader_epoch;
    for (std::size_t i = 0; i < 3; ++i) fill(i);
    for (int tries = 0; tries < 30; ++tries) {
        // The last may write into what the metadata's reserve has left.
        if (leader() < 3) (void)produce(leader());
        simulator_.run_for(1s);
    }
    EXPECT_EQ(in_sync(), 1U);
    EXPECT_LE(state(0, kTopic)->leader_epoch.value, before.value + 2);
    ASSERT_LT(leader(), 3U);
    fill(leader());
    EXPECT_EQ(produce(leader()), ErrorCode::kKafkaStorageError);
    for (std::size_t i = 0; i < 3; ++i) free(i);
    ASSERT_TRUE(run_until([&] { return in_sync() == 3; }, 30s));
    EXPECT_EQ(produce(leader()), ErrorCode::kNone);
}

TEST_F(FullDiskTest, TheOnlyReplicaStaysAndTriesAgain) {
    create_topic(1);
    const std::size_t at = leader();
    fill(at);
    EXPECT_EQ(produce(at), ErrorCode::kKafkaStorageError);
    EXPECT_EQ(produce(at), ErrorCode::kKafkaStorageError);
    EXPECT_EQ(leader(), at);
    free(at);
    EXPECT_EQ(produce(at), ErrorCode::kNone);
}

// Only the metadata's reserve file has room for the digests that the log has lost.
TEST_F(FullDiskTest, TheOnlyReplicaIsRecoveredOnADiskWithoutAFreeByte) {
    create_topic(1);
    const std::size_t at = leader();
    for (int i = 0; i < 200; ++i) ASSERT_EQ(produce(at), ErrorCode::kNone);
    kill(at);
    lose_digests(at);
    fill(at);
    nodes_[at]->config.disk_reserve_bytes = 0;
    start(at);
    ASSERT_TRUE(run_until([&] { return leader() == at; }));
    EXPECT_EQ(replica(at)->log_end(), Offset(201));
    free(at);
    EXPECT_EQ(produce(at), ErrorCode::kNone);
}

// Records fill disks of 16 MiB. All of them are in one active segment.
class SmallDisks : public OneTopicCluster {
 protected:
    static constexpr std::uint64_t kCapacity = 16U << 20U;
    static constexpr std::size_t kValueBytes = 400'000;

    SmallDisks() { configs_.clear(); }
    void fill_with_records(std::int16_t replication) {
        create_topic(replication);
        write_until_refused();
    }
    void write_until_refused() {
        for (const auto& node : nodes_) node->disk.faults.capacity = kCapacity;
        simulator_.run_for(2s);
        for (int refused = 0; refused < 5;) {
            const bool taken =
                leader() < 3 && produce(leader(), kValueBytes, 1000) == ErrorCode::kNone;
            refused = taken ? 0 : refused + 1;
            if (!taken) simulator_.run_for(500ms);
        }
    }
    std::uint64_t used(std::size_t index) { return nodes_[index]->disk.used(); }
    bool all_freed() { return std::max({used(0), used(1), used(2)}) < kCapacity / 4; }
};

TEST_F(SmallDisks, ProducersAreRefusedBeforeTheReserveIsTouched) {
    fill_with_records(1);
    const std::size_t at = leader();
    EXPECT_GT(used(at), kCapacity * 7 / 8);
    EXPECT_LT(used(at), kCapacity * 15 / 16 + 20'000);
    EXPECT_EQ(produce(at), ErrorCode::kKafkaStorageError) << "a small batch must not overtake";
    EXPECT_EQ(conditions(at), "disk-full");
    EXPECT_FALSE(health(at).is_ready());
    EXPECT_TRUE(health(at).check_alive());
}

TEST_F(SmallDisks, LowerRetentionFreesAllThreeDisks) {
    fill_with_records(3);
    set_topic_config("retention.ms", "1000");
    ASSERT_TRUE(run_until([&] { return all_freed() && in_sync() == 3 && all_ready(); }, 40s));
    EXPECT_EQ(produce(leader()), ErrorCode::kNone);
}

// The leader alone holds a record that is never committed, in the segment that holds all others.
TEST_F(SmallDisks, LowerRetentionFreesDisksWhoseLastRecordsAreUncommitted) {
    create_topic();
    const std::size_t at = leader();
    for (int i = 0; i < 30; ++i) ASSERT_EQ(produce(at, kValueBytes), ErrorCode::kNone);
    const std::size_t first = (at + 1) % 3;
    const std::size_t second = (at + 2) % 3;
    fill(first);
    ASSERT_TRUE(run_until([&] { return in_sync() == 2; }));
    fill(second);
    ASSERT_NE(produce(at, 2 * kValueBytes, 1000), ErrorCode::kNone);
    fill(at);
    ASSERT_TRUE(run_until([&] { return replica(at)->is_stalled(); }));
    set_topic_config("retention.ms", "1000");
    ASSERT_TRUE(run_until([&] { return all_freed() && in_sync() == 3 && all_ready(); }, 60s));
    EXPECT_EQ(produce(leader()), ErrorCode::kNone);
}

TEST_F(SmallDisks, DeletingRecordsFreesAFullFollower) {
    create_topic();
    const std::size_t at = leader();
    for (int i = 0; i < 30; ++i) ASSERT_EQ(produce(at, kValueBytes), ErrorCode::kNone);
    const std::size_t full = (at + 1) % 3;
    fill(full);
    ASSERT_TRUE(run_until([&] { return in_sync() == 2; }));
    administer([&](client::Admin& admin, Instant deadline) -> runtime::Task<Status> {
        SEALANE_CO_CHECK(co_await admin.delete_records(
            {kTopic, PartitionId(0)}, replica(at)->log_end(), deadline
        ));
        co_return Status{};
    });
    EXPECT_TRUE(run_until([&] { return used(full) < kCapacity / 4 && in_sync() == 3; }, 30s));
}

TEST_F(SmallDisks, AFullReplicaThatAnElectionOverruledKeepsItsRecordsThroughATrim) {
    start_all(3);
    create_topic(2);
    const std::size_t full = leader();
    const auto other = static_cast<std::size_t>(state(full, kTopic)->replicas.back().value - 1);
    ASSERT_NE(other, full);
    stop(other);
    simulator_.run_for(10s);
    for (int i = 0; i < 3; ++i) ASSERT_EQ(produce(full), ErrorCode::kNone);
    fill(full, 1U << 20U);
    stop(full);
    start(other);
    simulator_.run_for(20s);
    set_topic_config("unclean.leader.election.enable", "true");
    ASSERT_TRUE(run_until([&] { return replica(other) && replica(other)->leads(); }));
    for (int i = 0; i < 5; ++i) ASSERT_EQ(produce(other), ErrorCode::kNone);
    administer([&](client::Admin& admin, Instant deadline) -> runtime::Task<Status> {
        SEALANE_CO_CHECK(
            co_await admin.delete_records({kTopic, PartitionId(0)}, Offset(6), deadline)
        );
        co_return Status{};
    });
    start(full);
    simulator_.run_for(30s);
    EXPECT_TRUE(conditions(full).contains("records-lost")) << conditions(full);
}

TEST_F(SmallDisks, ABrokerStartsOnAFullDiskAndDeletesATopic) {
    fill_with_records(1);
    const std::size_t at = leader();
    const Offset acknowledged = replica(at)->high_watermark();
    kill(at);
    fill(at);  // another program has taken the reserve too
    start(at);
    wait_serving(at);
    ASSERT_TRUE(run_until([&] { return leader() == at; }));
    EXPECT_GE(replica(at)->high_watermark(), acknowledged);
    administer([](client::Admin& admin, Instant deadline) {
        return admin.delete_topic(kTopic, deadline);
    });
    EXPECT_TRUE(run_until([&] { return all_freed() && all_ready(); }, 20s));
}

TEST_F(SmallDisks, ARestartedBrokerKnowsThatItsDiskIsFull) {
    fill_with_records(1);
    const std::size_t at = leader();
    stop(at);
    start(at);
    wait_serving(at);
    EXPECT_EQ(conditions(at), "disk-full");
    ASSERT_TRUE(run_until([&] { return leader() == at; }));
    EXPECT_EQ(produce(at), ErrorCode::kKafkaStorageError);
}

// What consumers can do while all three disks are full.
class AllDisksFull : public SmallDisks {
 protected:
    static constexpr std::int64_t kRecords = 31;

    // The records are too young for a checkpoint of their high watermark.
    void write_and_let_another_program_fill() {
        create_topic();
        const std::size_t at = leader();
        for (int i = 1; i < kRecords; ++i) ASSERT_EQ(produce(at, kValueBytes), ErrorCode::kNone);
        for (std::size_t i = 0; i < 3; ++i) fill(i);
    }
    void kill_and_start_all() {
        for (std::size_t i = 0; i < 3; ++i) kill(i);
        for (std::size_t i = 0; i < 3; ++i) start(i);
        for (std::size_t i = 0; i < 3; ++i) wait_serving(i);
    }
    void with_client(const std::function<runtime::Task<Status>(client::ClusterClient&)>& body) {
        run([&]() -> runtime::Task<void> {
            client::ClusterClient cluster(client_world_, client_options());
            const Status done = co_await body(cluster);
            EXPECT_TRUE(done) << (done ? "" : done.error().to_string());
            co_await cluster.stop();
        });
    }
    Instant soon() { return client_world_.now() + 30s; }
    Offset latest_offset() {
        Offset latest = kNoOffset;
        with_client([&](client::ClusterClient& cluster) -> runtime::Task<Status> {
            SEALANE_CO_TRY(
                const auto listed,
                co_await client::list_offset(cluster, orders_, client::StartAt::latest(), soon())
            );
            latest = listed.offset;
            co_return Status{};
        });
        return latest;
    }
    runtime::Task<Status> read_and_commit(client::GroupConsumer& consumer, Offset end) {
        const Instant deadline = soon();
        for (Offset next(0); next < end;) {
            if (client_world_.now() >= deadline) co_return fail(ErrorCode::kDeadlineExceeded);
            SEALANE_CO_TRY(const auto records, co_await consumer.poll(deadline));
            next = next + static_cast<std::int64_t>(records.size());
        }
        co_return co_await consumer.commit(deadline);
    }
    void expect_group_reads(const std::string& group, Offset end) {
        with_client([&](client::ClusterClient& cluster) -> runtime::Task<Status> {
            client::GroupOptions options;
            options.group_id = group;
            options.topics = {kTopic};
            client::GroupConsumer consumer(cluster, options);
            const Status read = co_await read_and_commit(consumer, end);
            co_await consumer.stop();
            SEALANE_CO_CHECK(read);
            SEALANE_CO_TRY(
                auto committed,
                co_await client::fetch_committed(cluster, group, std::nullopt, soon())
            );
            EXPECT_EQ(committed[orders_].offset, end);
            co_return Status{};
        });
    }
    void expect_retention_frees_all() {
        set_topic_config("retention.ms", "1000");
        ASSERT_TRUE(run_until([&] { return in_sync() == 3 && all_ready(); }, 30s));
        EXPECT_EQ(produce(leader()), ErrorCode::kNone);
        // A disk that has space again keeps deleted files for file.delete.delay.ms.
        EXPECT_TRUE(run_until([&] { return all_freed(); }, 70s));
    }

    const TopicPartition orders_{kTopic, PartitionId(0)};
};

TEST_F(AllDisksFull, AcknowledgedRecordsAreReadableAfterAllBrokersWereKilled) {
    write_and_let_another_program_fill();
    ASSERT_TRUE(run_until([&] { return in_sync() == 1; }));
    kill_and_start_all();
    EXPECT_EQ(latest_offset(), Offset(kRecords));
    expect_group_reads("billing", Offset(kRecords));
    EXPECT_EQ(in_sync(), 1U) << "a full follower does not join";
    expect_retention_frees_all();
}

// A crash removes such replicas from the ELR.
TEST_F(AllDisksFull, SoAreThoseOfATopicThatIsNotSynced) {
    configs_ = {{"sealane.flush", "os"}};
    write_and_let_another_program_fill();
    ASSERT_TRUE(run_until([&] { return in_sync() == 1; }));
    for (std::size_t i = 0; i < 3; ++i) {
        // The page cache outlives the process.
        nodes_[i]->tasks->spawn([this, i]() -> runtime::Task<void> {
            EXPECT_TRUE(co_await replica(i)->log().sync());
        });
    }
    simulator_.run_for(100ms);
    kill_and_start_all();
    EXPECT_EQ(latest_offset(), Offset(kRecords));
    expect_retention_frees_all();
}

// No follower has space for the leader's last record, so the start of its epoch is out of reach.
TEST_F(AllDisksFull, TheLatestOffsetIsKnownBelowAnUncommittedRecord) {
    create_topic();
    const std::size_t at = leader();
    for (int i = 1; i < kRecords; ++i) ASSERT_EQ(produce(at, kValueBytes), ErrorCode::kNone);
    fill((at + 1) % 3);
    ASSERT_TRUE(run_until([&] { return in_sync() == 2; }));
    fill((at + 2) % 3);
    ASSERT_NE(produce(at, 2 * kValueBytes, 1000), ErrorCode::kNone);
    fill(at);
    for (std::size_t i = 0; i < 3; ++i) kill(i);
    start(at);
    start((at + 1) % 3);
    ASSERT_TRUE(run_until([&] { return replica(at) != nullptr && replica(at)->leads(); }));
    start((at + 2) % 3);
    EXPECT_EQ(latest_offset(), Offset(kRecords));
    EXPECT_EQ(replica(at)->log_end(), Offset(kRecords + 1));
    expect_retention_frees_all();
}

TEST_F(AllDisksFull, GroupsJoinReadAndCommitWhileProducersAreRefused) {
    fill_with_records(3);
    for (std::size_t i = 0; i < 3; ++i) fill(i, kCapacity / 16 - 100'000);
    simulator_.run_for(3s);
    const Offset end = latest_offset();
    EXPECT_GT(end, Offset(kRecords));
    expect_group_reads("billing", end);
    kill_and_start_all();
    expect_group_reads("audit", end);
    EXPECT_NE(produce(leader()), ErrorCode::kNone);
}

TEST_F(AllDisksFull, CommitsStopWithinTheReserveAndResumeWhenThereIsSpace) {
    make(3);
    for (std::size_t i = 0; i < 3; ++i) {
        nodes_[i]->config.disk_reserve_bytes = 4 << 20;
        start(i);
    }
    for (std::size_t i = 0; i < 3; ++i) wait_serving(i);
    fill_with_records(3);
    int commits = 0;
    with_client([&](client::ClusterClient& cluster) -> runtime::Task<Status> {
        std::map<TopicPartition, client::CommittedOffset> offsets;
        offsets[orders_] = {Offset(1), kNoLeaderEpoch, std::string(4000, 'm')};
        while (commits < 2000 &&
               co_await client::commit_offsets(cluster, "busy", offsets, {}, soon()))
            ++commits;
        co_return Status{};
    });
    EXPECT_GT(commits, 400);
    for (std::size_t i = 0; i < 3; ++i) EXPECT_LT(used(i), kCapacity - (2U << 20U) + 100'000);
    for (std::size_t i = 0; i < 3; ++i) fill(i, 3U << 20U);
    expect_group_reads("billing", latest_offset());
    EXPECT_NE(produce(leader()), ErrorCode::kNone);
}

TEST_F(AllDisksFull, AnAbandonedTransactionIsAbortedAndHidesNoRecords) {
    create_topic();
    with_client([&](client::ClusterClient& cluster) -> runtime::Task<Status> {
        client::TransactionalProducer producer(cluster, "payments", 60s);
        SEALANE_CO_CHECK(co_await producer.begin_anew(soon()));
        kafka::RecordBatchBuilder builder({});
        EXPECT_TRUE(builder.add(kafka::text_record("k", "v", client_world_.wall())));
        std::vector<client::TransactionalProducer::Batches> parts(1);
        parts[0] = {orders_, {std::move(builder).build()->bytes()}};
        SEALANE_CO_CHECK(co_await producer.write(std::move(parts), soon()));
        co_return Status{};
    });
    write_until_refused();
    for (std::size_t i = 0; i < 3; ++i) fill(i, kCapacity / 16 - 10'000);
    simulator_.run_for(3s);
    const PartitionPtr led = replica(leader());
    ASSERT_TRUE(led->is_under_min_isr());
    ASSERT_EQ(led->last_stable(), Offset(1));
    EXPECT_TRUE(run_until([&] { return led->last_stable() == led->log_end(); }, 90s));
    EXPECT_TRUE(led->is_under_min_isr());
}

// The coordinator hands over, but cannot store the metadata that says so.
TEST_F(AllDisksFull, ACoordinatorOnAReadOnlyDiskReturnsNoOutdatedOffsets) {
    create_topic();
    const auto commit = [&](const std::string& group, std::int64_t offset) {
        with_client([&](client::ClusterClient& cluster) {
            return client::commit_offsets(
                cluster, group, {{orders_, {Offset(offset), kNoLeaderEpoch, ""}}}, {}, soon()
            );
        });
    };
    // Empty if the broker returns an error.
    const auto committed_at = [&](std::size_t index, const std::string& group) {
        std::optional<Offset> found;
        run([&]() -> runtime::Task<void> {
            kafka::OffsetFetchRequest request;
            auto& asked = request.groups.emplace_back();
            asked.group_id = group;
            asked.topics.reset();
            const auto response = co_await peers_.send_to(
                {host(index), kPort, ""}, PeerLane::kBroker, std::move(request), soon()
            );
            EXPECT_TRUE(response);
            if (!response || response->groups.at(0).error_code != ErrorCode::kNone) co_return;
            found = response->groups.at(0).topics.at(0).partitions.at(0).committed_offset;
        });
        return found;
    };
    const std::size_t stale = (controller() + 1) % 3;
    std::string group;
    do {
        group += "g";
        ASSERT_LT(group.size(), 30U);
        commit(group, 0);
    } while (!committed_at(stale, group));
    nodes_[stale]->disk.faults.read_only = true;
    simulator_.run_for(2s);
    EXPECT_EQ(committed_at(stale, group), std::nullopt);
    commit(group, 1);
    EXPECT_EQ(committed_at(stale, group), std::nullopt);
    nodes_[stale]->disk.faults.read_only = false;
    for (int i = 0; i < 200; ++i) {
        ASSERT_NE(committed_at(stale, group), Offset(0));
        simulator_.run_for(50ms);
    }
}

}  // namespace
}  // namespace sealane::broker
