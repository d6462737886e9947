// Brokers that run out of file descriptors, inodes or memory, or whose disk turns read-only, carry
// on without a restart when the resource is back.

#include "tests/unit/broker/replication/one_topic_cluster.hpp"

#include <gmock/gmock.h>

namespace sealane::broker {
namespace {

class ResourceLimits : public OneTopicCluster {
 protected:
    // Two of these do not fit one segment, so each append rolls.
    static constexpr std::size_t kRollingBytes = 3000;

    void start_with(std::size_t brokers, runtime::ProcessLimits limits) {
        make(brokers);
        for (std::size_t i = 0; i < brokers; ++i) {
            nodes_[i]->disk.limits = limits;
            start(i);
        }
        for (std::size_t i = 0; i < brokers; ++i) wait_serving(i);
    }
    simulation::Disk::Faults& faults(std::size_t index) { return nodes_[index]->disk.faults; }
    bool is_online(std::size_t index) {
        return replica(index) != nullptr && !replica(index)->log().offline_cause();
    }
    void after(Duration delay, std::function<void()> event) {
        simulator_.schedule(simulator_.now() + delay, std::move(event));
    }
};

TEST_F(ResourceLimits, AnAppendWaitsForAFileDescriptor) {
    create_topic(1);
    const std::size_t at = leader();
    ASSERT_EQ(produce(at, kRollingBytes), ErrorCode::kNone);
    faults(at).out_of_descriptors = true;
    after(3s, [&] { faults(at).out_of_descriptors = false; });
    EXPECT_EQ(produce(at, kRollingBytes), ErrorCode::kNone);
    EXPECT_EQ(conditions(at), "file-descriptors");
    EXPECT_TRUE(run_until([&] { return conditions(at).empty(); }, 15s));
}

TEST_F(ResourceLimits, ALogThatWaitedTooLongForADescriptorIsOpenedAgain) {
    create_topic(1);
    const std::size_t at = leader();
    ASSERT_TRUE(run_until([&] { return replica(at)->log().durable_offset() == Offset(1); }));
    // The roll succeeds, and the sync of the old segment's indexes finds no descriptor.
    PartitionLog* const log = &replica(at)->log();
    nodes_[at]->tasks->spawn([log]() -> runtime::Task<void> { EXPECT_TRUE(co_await log->roll()); });
    ASSERT_TRUE(run_until([&] { return log->segment_count() == 2; }));
    faults(at).out_of_descriptors = true;
    ASSERT_TRUE(run_until([&] { return !is_online(at); }));
    EXPECT_THAT(conditions(at), testing::HasSubstr("log-offline"));
    faults(at).out_of_descriptors = false;
    ASSERT_TRUE(run_until([&] { return is_online(at) && leader() == at; }, 30s));
    EXPECT_EQ(produce(at), ErrorCode::kNone);
    EXPECT_EQ(replica(at)->high_watermark(), Offset(2));
}

TEST_F(ResourceLimits, ATopicWiderThanTheDescriptorLimitIsServed) {
    start_with(1, {.descriptors = 64});
    partitions_ = 300;
    nodes_[0]->disk.faults.sync_latency = 5ms;
    create_topic(1);
    for (int round = 0; round < 3; ++round) ASSERT_EQ(produce(0, kRollingBytes), ErrorCode::kNone);
    kill(0);
    start(0);
    wait_serving(0);
    EXPECT_EQ(produce(0), ErrorCode::kNone);
    for (const auto& [id, partition] : services(0).partitions.all())
        EXPECT_EQ(partition->high_watermark(), Offset(5)) << id.to_string();
}

TEST_F(ResourceLimits, ACrowdOfClientsLeavesDescriptorsForNodes) {
    start_with(3, {.descriptors = 128});
    create_topic();
    const std::size_t at = leader();
    const std::size_t follower = (at + 1) % 3;
    stop(follower);
    std::vector<std::unique_ptr<runtime::Stream>> crowd;
    run([&]() -> runtime::Task<void> {
        for (int i = 0; i < 200; ++i) {
            auto stream = co_await client_world_.network().connect(
                {host(at), kPort, ""}, std::nullopt, client_world_.now() + 1s
            );
            if (stream) crowd.push_back(*std::move(stream));
        }
    });
    simulator_.run_for(3s);
    EXPECT_EQ(conditions(at), "file-descriptors");
    start(follower);
    wait_serving(follower);
    ASSERT_TRUE(run_until([&] { return in_sync_as_seen(at, follower); }, 10s));
    for (const auto& stream : crowd) stream->close();
    EXPECT_TRUE(run_until([&] { return conditions(at).empty(); }, 5s));
}

TEST_F(ResourceLimits, TheLimitForEachAddressCountsOnlyClients) {
    simulator_.set_shards(8);
    make(3);
    for (std::size_t i = 0; i < 3; ++i) {
        nodes_[i]->config.limits.max_connections_per_ip = 3;
        start(i);
    }
    for (std::size_t i = 0; i < 3; ++i) wait_serving(i);
    std::vector<std::unique_ptr<runtime::Stream>> kept;
    run([&]() -> runtime::Task<void> {
        for (int i = 0; i < 5; ++i) {
            const Instant deadline = client_world_.now() + 3s;
            auto stream = co_await client_world_.network().connect(
                {host(0), kPort, ""}, std::nullopt, deadline
            );
            if (!stream) continue;
            std::array<std::byte, 1> space{};
            const auto got = co_await (*stream)->read_some(space, deadline);
            if (!got && got.error().code() == ErrorCode::kDeadlineExceeded)
                kept.push_back(*std::move(stream));
        }
    });
    EXPECT_EQ(kept.size(), 3U);
    for (const auto& stream : kept) stream->close();
    simulator_.run_for(1s);
    partitions_ = 48;
    administer([&](client::Admin& admin, Instant deadline) {
        client::NewTopic topic;
        topic.name = kTopic;
        topic.partitions = partitions_;
        topic.replication = 3;
        return admin.create_topic(std::move(topic), deadline);
    });
    simulator_.run_for(60s);
    for (std::int32_t i = 0; i < partitions_; ++i)
        EXPECT_EQ(state(0, kTopic, i)->isr.size(), 3U) << i;
}

TEST_F(ResourceLimits, ARequestAboveTheMemoryForRequestsIsReplicated) {
    make(3);
    for (std::size_t i = 0; i < 3; ++i) {
        nodes_[i]->config.limits.in_flight_bytes = 1 << 20;
        start(i);
    }
    for (std::size_t i = 0; i < 3; ++i) wait_serving(i);
    configs_ = {{"min.insync.replicas", "3"}, {"max.message.bytes", "4000000"}};
    create_topic();
    for (int round = 0; round < 2; ++round)
        EXPECT_EQ(produce(leader(), 3'000'000), ErrorCode::kNone);
}

TEST_F(ResourceLimits, ABrokerRefusesToStartWithTooFewDescriptors) {
    make(1);
    nodes_[0]->disk.limits = {.descriptors = 40, .descriptors_open = 10};
    start(0);
    ASSERT_TRUE(run_until([&] { return nodes_[0]->started.has_value(); }));
    ASSERT_FALSE(*nodes_[0]->started);
    EXPECT_THAT(nodes_[0]->started->error().detail(), testing::HasSubstr("needs at least 74"));
}

TEST_F(ResourceLimits, RetentionFreesInodesWhenSegmentsHaveUsedThemUp) {
    create_topic(1);
    const std::size_t at = leader();
    faults(at).inodes = 320;
    ErrorCode last = ErrorCode::kNone;
    for (int i = 0; i < 100 && last == ErrorCode::kNone; ++i) {
        last = produce(at, kRollingBytes);
        simulator_.run_for(1s);
    }
    EXPECT_EQ(last, ErrorCode::kKafkaStorageError);
    EXPECT_LT(nodes_[at]->disk.used_inodes(), 310U) << "some are left for metadata";
    EXPECT_THAT(health(at).check_disk().error().detail(), testing::HasSubstr("inodes are free"));
    set_topic_config("retention.ms", "1000");
    ASSERT_TRUE(run_until([&] { return health(at).is_ready(); }, 20s));
    EXPECT_EQ(produce(at, kRollingBytes), ErrorCode::kNone);
}

TEST_F(ResourceLimits, TheOnlyReplicaWaitsForAReadOnlyDisk) {
    create_topic(1);
    const std::size_t at = leader();
    faults(at).read_only = true;
    EXPECT_EQ(produce(at), ErrorCode::kKafkaStorageError);
    simulator_.run_for(10s);
    EXPECT_EQ(produce(at, kRollingBytes), ErrorCode::kKafkaStorageError);
    EXPECT_EQ(conditions(at), "disk-read-only");
    faults(at).read_only = false;
    EXPECT_EQ(produce(at), ErrorCode::kNone);
    EXPECT_EQ(replica(at)->high_watermark(), Offset(2));
    EXPECT_TRUE(run_until([&] { return all_ready(); }, 15s));
}

TEST_F(ResourceLimits, EachBrokerInTurnGetsThroughAReadOnlyDisk) {
    create_topic();
    for (std::size_t index = 0; index < 3; ++index) {
        const std::size_t other = (index + 1) % 3;
        faults(index).read_only = true;
        ASSERT_TRUE(run_until([&] { return !in_sync_as_seen(other, index); }, 15s)) << index;
        simulator_.run_for(5s);
        EXPECT_EQ(produce(index_of(state(other, kTopic)->leader)), ErrorCode::kNone) << index;
        faults(index).read_only = false;
        ASSERT_TRUE(run_until([&] { return all_ready() && in_sync_as_seen(other, index); }, 30s))
            << index;
        EXPECT_EQ(replica(index)->log_end(), replica(other)->log_end());
    }
}

TEST_F(ResourceLimits, BuffersFitAMemoryLimit) {
    constexpr std::uint64_t kLimit = 256U << 20U;
    make(1);
    nodes_[0]->disk.limits.memory_bytes = kLimit;
    nodes_[0]->config.fetch_max_bytes = 20 << 20;
    start(0);
    wait_serving(0);
    const BrokerConfig& config = services(0).config;
    EXPECT_EQ(config.limits.in_flight_bytes, kLimit / 8);
    EXPECT_EQ(config.cleaner.dedupe_buffer_bytes, kLimit / 8);
    EXPECT_EQ(config.fetch_max_bytes, 20 << 20) << "the operator has set it";
    EXPECT_EQ(conditions(0), "");
    nodes_[0]->disk.memory_in_use = kLimit - 1000;
    EXPECT_EQ(conditions(0), "memory");
}

}  // namespace
}  // namespace sealane::broker
