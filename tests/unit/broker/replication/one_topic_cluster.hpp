#pragma once
// Three real brokers in virtual time with one topic, whose disks a test can fill and free.

#include "broker/app/node_health.hpp"
#include "broker/peers/peers.hpp"
#include "common/kafka/messages/produce.hpp"
#include "common/kafka/messages/topics.hpp"
#include "tests/unit/broker/app/cluster_fixture.hpp"

namespace sealane::broker {

class OneTopicCluster : public BrokerCluster {
 protected:
    static constexpr const char* kTopic = "orders";

    // Starts the brokers, unless the test has.
    void create_topic(std::int16_t replication = 3) {
        if (nodes_.empty()) start_all(3);
        run([&]() -> runtime::Task<void> {
            client::ClusterClient cluster(client_world_, client_options());
            client::Admin admin(cluster);
            client::NewTopic topic;
            topic.name = kTopic;
            topic.partitions = partitions_;
            topic.replication = replication;
            topic.configs = configs_;
            const Status made = co_await admin.create_topic(topic, client_world_.now() + 20s);
            EXPECT_TRUE(made) << (made ? "" : made.error().to_string());
            co_await cluster.stop();
        });
        ASSERT_TRUE(run_until([&] { return in_sync() == static_cast<std::size_t>(replication); }));
        ASSERT_TRUE(run_until([&] { return leader() < 3; }));
        ASSERT_EQ(produce(leader()), ErrorCode::kNone);
    }
    PartitionPtr replica(std::size_t index) {
        return services(index).partitions.find(TopicPartition{kTopic, PartitionId(0)});
    }
    std::size_t leader() {
        for (std::size_t i = 0; i < nodes_.size(); ++i) {
            if (const PartitionPtr here = replica(i); here && here->leads()) return i;
        }
        return nodes_.size();
    }
    bool in_sync_as_seen(std::size_t by, std::size_t member) {
        const auto& isr = state(by, kTopic)->isr;
        return std::ranges::find(isr, nodes_[member]->config.node_id) != isr.end();
    }
    std::size_t in_sync() {
        const PartitionState* known = state(0, kTopic);
        return known == nullptr ? 0 : known->isr.size();
    }
    void fill(std::size_t index, std::uint64_t left = 0) {
        simulation::Disk& disk = nodes_[index]->disk;
        disk.faults.capacity = disk.used() + left;
    }
    void lose_digests(std::size_t index) {
        simulation::Disk& disk = nodes_[index]->disk;
        const std::string directory = "/data/" + std::string(kTopic) + "-0";
        const auto files = disk.list(directory);
        ASSERT_TRUE(files);
        for (const auto& file : *files)
            if (file.name.ends_with(".digest"))
                EXPECT_TRUE(disk.remove(directory + "/" + file.name));
    }
    void free(std::size_t index) {
        nodes_[index]->disk.faults.capacity = simulation::Disk::kNoLimit;
    }
    // Sends one batch to each partition with acks=all, and returns the last error.
    ErrorCode produce(
        std::size_t to, std::size_t value_bytes = 1, std::int32_t timeout_ms = 10'000
    ) {
        kafka::RecordBatchBuilder builder({});
        EXPECT_TRUE(builder.add(kafka::text_record(
            "k",
            std::string(value_bytes, 'v'),
            WallTime{client_world_.wall().ms + timestamps_ahead_ms_}
        )));
        return produce_batch(to, std::move(builder).build()->bytes(), timeout_ms);
    }
    ErrorCode produce_batch(
        std::size_t to, const BufferSlice& batch, std::int32_t timeout_ms = 10'000
    ) {
        ErrorCode said = ErrorCode::kUnknownServerError;
        run([&]() -> runtime::Task<void> {
            kafka::ProduceRequest request;
            request.acks = -1;
            request.timeout_ms = timeout_ms;
            auto& topic = request.topic_data.emplace_back();
            topic.name = kTopic;
            topic.topic_id = services(to).metadata.image()->topic(kTopic)->id;
            for (std::int32_t i = 0; i < partitions_; ++i) {
                auto& data = topic.partition_data.emplace_back();
                data.index = PartitionId(i);
                data.records = BufferSlice::copy_of(batch.view());
            }
            const auto answer = co_await peers_.send_to(
                runtime::Endpoint{host(to), kPort, ""},
                PeerLane::kController,
                std::move(request),
                client_world_.now() + 20s
            );
            EXPECT_TRUE(answer) << (answer ? "" : answer.error().to_string());
            if (!answer) co_return;
            said = ErrorCode::kNone;
            for (const auto& one : answer->responses.at(0).partition_responses) {
                if (one.error_code != ErrorCode::kNone) said = one.error_code;
            }
        });
        return said;
    }
    // A node that leads nothing of the quorum: its disk has to carry the topic only.
    void lead_elsewhere_than_the_controller() {
        ASSERT_TRUE(run_until([&] { return controller() < 3; }));
        if (leader() != controller()) return;
        fill(leader());
        (void)produce(leader());
        ASSERT_TRUE(run_until([&] { return leader() < 3 && leader() != controller(); }));
        for (std::size_t i = 0; i < 3; ++i) free(i);
        ASSERT_TRUE(run_until([&] { return in_sync() == 3; }));
    }
    void administer(const std::function<runtime::Task<Status>(client::Admin&, Instant)>& change) {
        run([&]() -> runtime::Task<void> {
            client::ClusterClient cluster(client_world_, client_options());
            client::Admin admin(cluster);
            const Status done = co_await change(admin, client_world_.now() + 30s);
            EXPECT_TRUE(done) << (done ? "" : done.error().to_string());
            co_await cluster.stop();
        });
    }
    void set_topic_config(const std::string& key, const std::string& value) {
        administer([&](client::Admin& admin, Instant deadline) {
            return admin.alter_configs({.name = kTopic}, {{.key = key, .value = value}}, deadline);
        });
    }
    NodeHealth& health(std::size_t index) { return nodes_[index]->broker->health(); }
    // The kinds of the node's conditions, separated by blanks.
    std::string conditions(std::size_t index) {
        std::string kinds;
        for (const auto& condition : health(index).conditions())
            kinds += (kinds.empty() ? "" : " ") + condition.kind;
        return kinds;
    }
    bool all_ready() {
        return health(0).is_ready() && health(1).is_ready() && health(2).is_ready();
    }
    void TearDown() override {
        run([&]() -> runtime::Task<void> { co_await peers_.stop(); });
    }

    std::int32_t partitions_ = 1;
    std::map<std::string, std::string> configs_{
        {"min.insync.replicas", "1"}, {"segment.bytes", "4096"}
    };
    std::int64_t timestamps_ahead_ms_ = 0;
    Peers peers_{client_world_, {.client_id = "test", .tls = std::nullopt}};
};

}  // namespace sealane::broker
