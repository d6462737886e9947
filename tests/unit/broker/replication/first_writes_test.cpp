// After a restart, a request for many partitions does not wait for their files one by one.

#include "broker/replication/first_writes.hpp"

#include "broker/peers/peers.hpp"
#include "common/kafka/messages/produce.hpp"
#include "tests/unit/broker/app/cluster_fixture.hpp"

#include <algorithm>

namespace sealane::broker {
namespace {

using runtime::Task;

class FirstWrites : public BrokerCluster {
 protected:
    static constexpr const char* kTopic = "orders";
    static constexpr std::int32_t kPartitions = 192;
    static constexpr Duration kSync = 10ms;

    void create_topic() {
        run([&]() -> Task<void> {
            client::ClusterClient cluster(client_world_, client_options());
            client::NewTopic topic;
            topic.name = kTopic;
            topic.partitions = kPartitions;
            topic.replication = 3;
            client::Admin admin(cluster);
            EXPECT_TRUE(co_await admin.create_topic(topic, client_world_.now() + 20s));
            co_await cluster.stop();
        });
    }
    bool all_in_sync() {
        for (std::size_t node = 0; node < nodes_.size(); ++node) {
            for (std::int32_t number = 0; number < kPartitions; ++number) {
                const PartitionState* partition = state(node, kTopic, number);
                if (partition == nullptr || partition->isr.size() < 3) return false;
            }
            if (services(node).partitions.all().size() < kPartitions) return false;
        }
        return true;
    }
    // Partitions that `leader` leads, and whose logs at `node` have a file to replace.
    std::int64_t awaiting(std::size_t node, std::size_t leader) {
        return std::ranges::count_if(services(node).partitions.all(), [leader](const auto& one) {
            return index_of(one.second->leader()) == leader && awaits_first_write(*one.second);
        });
    }
    // One record for every partition that the node leads.
    kafka::ProduceRequest request_for(std::size_t node) {
        kafka::ProduceRequest request;
        request.acks = -1;
        request.timeout_ms = 30'000;
        auto& topic = request.topic_data.emplace_back();
        topic.name = kTopic;
        for (const auto& [id, partition] : services(node).partitions.all()) {
            if (!partition->leads()) continue;
            kafka::RecordBatchBuilder builder({});
            EXPECT_TRUE(builder.add(kafka::text_record("k", "v", client_world_.wall())));
            topic.topic_id = partition->topic_id();
            auto& data = topic.partition_data.emplace_back();
            data.index = id.partition;
            data.records = std::move(builder).build()->bytes();
        }
        return request;
    }
    Duration time_until_acknowledged(std::size_t node, kafka::ProduceRequest request) {
        const Instant began = simulator_.now();
        run([&]() -> Task<void> {
            Peers peers(client_world_, {});
            const runtime::Endpoint to{host(node), kPort, ""};
            const auto answer =
                co_await peers.send_to(to, PeerLane::kController, std::move(request), began + 40s);
            co_await peers.stop();
            EXPECT_TRUE(answer);
            if (!answer) co_return;
            for (const auto& one : answer->responses.at(0).partition_responses)
                EXPECT_EQ(one.error_code, ErrorCode::kNone);
        });
        return simulator_.now() - began;
    }
};

TEST_F(FirstWrites, LeaderAndFollowersSaveTheEpochsOfManyPartitionsSideBySide) {
    start_all(3);
    create_topic();
    ASSERT_TRUE(run_until([&] { return all_in_sync(); }));
    for (std::size_t node = 0; node < 3; ++node) kill(node);
    for (std::size_t node = 0; node < 3; ++node) start(node);
    for (std::size_t node = 0; node < 3; ++node) wait_serving(node);
    ASSERT_TRUE(run_until([&] { return all_in_sync(); }));
    // Its followers lead for a moment, which leaves them with an epoch to forget.
    const std::size_t leader = (controller() + 1) % 3;
    simulator_.run_for(5s);
    stop(leader);
    start(leader);
    wait_serving(leader);
    ASSERT_TRUE(run_until([&] {
        return all_in_sync() && awaiting(leader, leader) == kPartitions / 3;
    }));
    simulator_.run_for(1s);
    for (const auto& node : nodes_) node->disk.faults.sync_latency = kSync;
    const std::int64_t at_follower =
        std::max(awaiting((leader + 1) % 3, leader), awaiting((leader + 2) % 3, leader));
    const std::int64_t files = std::min(awaiting(leader, leader), at_follower);
    ASSERT_GE(files, kPartitions / 6);
    // Each costs two syncs.
    EXPECT_LT(time_until_acknowledged(leader, request_for(leader)), files * kSync);
}

}  // namespace
}  // namespace sealane::broker
