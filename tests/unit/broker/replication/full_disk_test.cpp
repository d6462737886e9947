// Three real brokers in virtual time whose disks are full for a while: who leads, who is in sync,
// and what producers are told.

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

    void fill_with_records(std::int16_t replication) {
        configs_.clear();
        create_topic(replication);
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
    configs_.clear();
    create_topic();
    const std::size_t at = leader();
    for (int i = 0; i < 30; ++i) ASSERT_EQ(produce(at, kValueBytes), ErrorCode::kNone);
    const std::size_t first = (at + 1) % 3;
    const std::size_t second = (at + 2) % 3;
    fill(first);
    ASSERT_TRUE(run_until([&] { return in_sync() == 2; }));
    fill(second);
    ASSERT_NE(produce(at, kValueBytes, 1000), ErrorCode::kNone);
    fill(at);
    ASSERT_TRUE(run_until([&] { return replica(at)->is_stalled(); }));
    set_topic_config("retention.ms", "1000");
    ASSERT_TRUE(run_until([&] { return all_freed() && in_sync() == 3 && all_ready(); }, 60s));
    EXPECT_EQ(produce(leader()), ErrorCode::kNone);
}

TEST_F(SmallDisks, DeletingRecordsFreesAFullFollower) {
    configs_.clear();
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

}  // namespace
}  // namespace sealane::broker
