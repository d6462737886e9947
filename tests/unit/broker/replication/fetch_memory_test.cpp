// The memory of Fetch responses, at the broker and at Sealane's own consumer.

#include "broker/api/registry.hpp"
#include "broker/api/response_memory.hpp"
#include "common/client/consumer.hpp"
#include "common/kafka/messages/mirror.hpp"
#include "tests/unit/broker/replication/one_topic_cluster.hpp"

namespace sealane::broker {
namespace {

class FetchMemory : public OneTopicCluster {
 protected:
    static constexpr std::size_t kValueBytes = 100'000;

    FetchMemory() { configs_.clear(); }
    // The encoded response, as it waits for a consumer that does not read. It must come at once.
    BufferChain unsent_response(RequestContext context = {}) {
        kafka::FetchRequest request;
        request.max_bytes = INT32_MAX;
        request.min_bytes = 5 * kValueBytes;
        request.max_wait_ms = 10'000;
        request.topics.emplace_back().topic = kTopic;
        auto& partition = request.topics.back().partitions.emplace_back();
        partition.partition = PartitionId(0);
        partition.fetch_offset = Offset(0);
        partition.partition_max_bytes = INT32_MAX;
        context.api_key = kafka::FetchRequest::kSchema.number;
        context.api_version = 11;
        context.received = nodes_[leader()]->world->now();
        const ApiEntry& fetch = *services(leader()).registry.find(context.api_key);
        BufferChain response;
        const Body ask = [&]() -> runtime::Task<void> {
            auto reply = co_await fetch.here(context, *kafka::encode(request, context.api_version));
            response = std::get<BufferChain>(std::move(reply).take());
        };
        simulation::run_to_end(*nodes_[leader()]->world, ask, 1min);
        return response;
    }
};

TEST_F(FetchMemory, UnsentResponsesShrinkFurtherOnesUntilTheyAreReleased) {
    make(3);
    for (const auto& node : nodes_) node->config.limits.connection_reply_bytes = 1 << 20;
    for (std::size_t i = 0; i < 3; ++i) start(i);
    for (std::size_t i = 0; i < 3; ++i) wait_serving(i);
    create_topic(1);
    for (int i = 0; i < 10; ++i) ASSERT_EQ(produce(leader(), kValueBytes), ErrorCode::kNone);
    std::vector<BufferChain> unsent(5);
    for (BufferChain& response : unsent) response = unsent_response();
    EXPECT_GT(unsent.front().size(), 10 * kValueBytes);
    EXPECT_GT(unsent.back().size(), 2 * kValueBytes);
    EXPECT_LT(unsent.back().size(), ResponseMemory::kGuaranteedBytes);
    RequestContext mirror;
    mirror.client_id = kafka::kMirrorClientIdPrefix;
    mirror.private_apis = true;
    EXPECT_GT(unsent_response(mirror).size(), 10 * kValueBytes);
    unsent.clear();
    EXPECT_GT(unsent_response().size(), 10 * kValueBytes);
}

TEST_F(FetchMemory, AConsumerDividesItsFetchSizeAmongTheLeaders) {
    create_topic(1);
    partitions_ = 3;
    administer([&](client::Admin& admin, Instant deadline) {
        return admin.create_partitions(kTopic, partitions_, deadline);
    });
    simulator_.run_for(5s);
    // Each broker stores the batch of the partition that it leads.
    for (std::size_t i = 0; i < 18; ++i) (void)produce(i % 3, 5 * kValueBytes);
    run([&]() -> runtime::Task<void> {
        client::ClusterClient cluster(client_world_, client_options());
        client::Consumer consumer(
            cluster, {.fetch_bytes = 3 << 20, .buffer_bytes = 1, .ranges = 1}
        );
        for (std::int32_t i = 0; i < partitions_; ++i)
            consumer.assign({kTopic, PartitionId(i)}, client::StartAt::at(Offset(0)));
        co_await client_world_.sleep(10s);
        EXPECT_GT(consumer.buffered_bytes(), 2U << 20U);
        EXPECT_LE(consumer.buffered_bytes(), 3U << 20U);
        co_await consumer.stop();
        co_await cluster.stop();
    });
}

}  // namespace
}  // namespace sealane::broker
