#pragma once
// Three real brokers in virtual time with one replicated topic, and raw requests to them.

#include "broker/peers/peers.hpp"
#include "common/kafka/messages/fetch.hpp"
#include "common/kafka/messages/produce.hpp"
#include "tests/unit/broker/app/cluster_fixture.hpp"

namespace sealane::broker {

class ReplicationTest : public BrokerCluster {
 protected:
    static constexpr const char* kTopic = "orders";
    static inline const TopicPartition kFirst{kTopic, PartitionId(0)};

    void create_topic(
        std::map<std::string, std::string> configs = {},
        std::int32_t partitions = 1,
        std::int16_t replicas = 3
    ) {
        run([&]() -> runtime::Task<void> {
            client::ClusterClient cluster(client_world_, client_options());
            client::Admin admin(cluster);
            client::NewTopic topic;
            topic.name = kTopic;
            topic.partitions = partitions;
            topic.replication = replicas;
            topic.configs = configs;
            const Status made = co_await admin.create_topic(topic, client_world_.now() + 20s);
            EXPECT_TRUE(made) << (made ? "" : made.error().to_string());
            co_await cluster.stop();
        });
        ASSERT_TRUE(run_until([&] { return std::cmp_equal(in_sync(0), replicas); }));
        for (std::size_t i = 0; std::cmp_less(i, replicas); ++i) {
            ASSERT_TRUE(run_until([&] { return replica(i) != nullptr; }));
        }
    }
    std::size_t in_sync(std::size_t seen_from) {
        if (seen_from == nodes_.size()) return 0;  // leader() has found none
        const auto* partition = serves(seen_from) ? state(seen_from, kTopic) : nullptr;
        return partition == nullptr ? 0 : partition->isr.size();
    }
    PartitionPtr replica(std::size_t index) {
        return serves(index) ? services(index).partitions.find(kFirst) : nullptr;
    }
    std::size_t leader() {
        for (std::size_t i = 0; i < nodes_.size(); ++i) {
            if (const PartitionPtr here = replica(i); here && here->leads()) return i;
        }
        return nodes_.size();
    }
    std::size_t follower() { return leader() == 0 ? 1 : 0; }
    bool keeps_damaged_log(std::size_t index, std::string_view suffix = "-damaged") {
        const auto entries = nodes_[index]->disk.list("/data");
        return entries && std::ranges::any_of(*entries, [suffix](const auto& entry) {
                   return entry.name.ends_with(suffix);
               });
    }

    template <class Request>
    runtime::Task<typename Request::Response> ask(std::size_t index, Request request) {
        const runtime::Endpoint to{host(index), kPort, ""};
        auto answer = co_await peers_.send_to(
            to, PeerLane::kController, std::move(request), client_world_.now() + 20s
        );
        EXPECT_TRUE(answer) << (answer ? "" : answer.error().to_string());
        co_return answer ? *std::move(answer) : typename Request::Response{};
    }
    Uuid topic_id(std::size_t seen_from) {
        return services(seen_from).metadata.image()->topic(kTopic)->id;
    }
    kafka::ProduceRequest produce(std::size_t at, std::int16_t acks, int records = 1) {
        kafka::RecordBatchBuilder builder({});
        for (int i = 0; i < records; ++i) {
            EXPECT_TRUE(builder.add(
                kafka::text_record("k", "v" + std::to_string(next_++), client_world_.wall())
            ));
        }
        kafka::ProduceRequest request;
        request.acks = acks;
        request.timeout_ms = 10'000;
        auto& topic = request.topic_data.emplace_back();
        topic.name = kTopic;
        topic.topic_id = topic_id(at);
        topic.partition_data.emplace_back().records =
            BufferSlice::copy_of(std::move(builder).build()->bytes().view());
        return request;
    }
    // Acknowledged by all, at the leader of the moment.
    void write(int batches) {
        for (int i = 0; i < batches; ++i) {
            ASSERT_TRUE(run_until([&] { return leader() < nodes_.size(); }));
            run([&]() -> runtime::Task<void> {
                const std::size_t to = leader();
                const auto answer = co_await ask(to, produce(to, -1));
                EXPECT_EQ(
                    answer.responses.at(0).partition_responses.at(0).error_code, ErrorCode::kNone
                );
            });
        }
    }
    kafka::FetchRequest fetch(std::size_t at, Offset from, std::string rack = {}) {
        kafka::FetchRequest request;
        request.max_wait_ms = 2'000;
        request.min_bytes = 1;
        request.rack_id = std::move(rack);
        auto& topic = request.topics.emplace_back();
        topic.topic_id = topic_id(at);
        auto& partition = topic.partitions.emplace_back();
        partition.fetch_offset = from;
        partition.partition_max_bytes = 1 << 20;
        return request;
    }
    // Byte for byte, by the digest chains.
    void expect_equal_logs() {
        const Offset end = replica(leader())->log_end();
        std::optional<RangeDigest> first;
        for (std::size_t i = 0; i < nodes_.size(); ++i) {
            const PartitionPtr here = replica(i);
            ASSERT_NE(here, nullptr) << host(i);
            ASSERT_TRUE(run_until([&] { return here->log_end() == end; })) << host(i);
            std::optional<RangeDigest> digest;
            runtime::TaskGroup group(*nodes_[i]->world);
            group.spawn([&]() -> runtime::Task<void> {
                auto found = co_await here->log().digest_of_range(Offset(0), end);
                EXPECT_TRUE(found);
                digest = *found;
            });
            ASSERT_TRUE(run_until([&] { return digest.has_value(); }));
            simulator_.settle();
            if (!first) first = digest;
            EXPECT_EQ(digest->hash, first->hash) << host(i);
            EXPECT_EQ(digest->next_offset, end) << host(i);
        }
    }
    void stop_asking() {
        run([&]() -> runtime::Task<void> { co_await peers_.stop(); });
    }

    Peers peers_{client_world_, {.client_id = "test", .tls = std::nullopt}};
    int next_ = 0;
};

}  // namespace sealane::broker
