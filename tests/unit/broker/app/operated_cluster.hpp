#pragma once
// A simulated cluster with what operators and clients do to it: topics, settings, records.

#include "broker/metadata/config_records.hpp"
#include "broker/peers/peers.hpp"
#include "common/kafka/messages/configs.hpp"
#include "common/kafka/messages/fetch.hpp"
#include "common/kafka/messages/produce.hpp"
#include "common/kafka/messages/topics.hpp"
#include "tests/unit/broker/app/cluster_fixture.hpp"

namespace sealane::broker {

class OperatedCluster : public BrokerCluster {
 protected:
    // One request on a connection of its own.
    template <class Request>
    Result<typename Request::Response> ask_at(
        const runtime::Endpoint& to, const PeerOptions& as, const Request& request
    ) {
        Result<typename Request::Response> answer = fail(ErrorCode::kDeadlineExceeded);
        run([&]() -> runtime::Task<void> {
            Peers peers(client_world_, as);
            answer =
                co_await peers.send_to(to, PeerLane::kBroker, request, client_world_.now() + 30s);
            co_await peers.stop();
        });
        return answer;
    }
    // The same to a node's first listener, as `client_`.
    template <class Request>
    typename Request::Response ask(std::size_t index, const Request& request) {
        auto answer = ask_at(nodes_[index]->config.listeners.front().address, client_, request);
        EXPECT_TRUE(answer) << answer.error().to_string();
        return answer ? *std::move(answer) : typename Request::Response{};
    }

    void start_nodes() {
        for (std::size_t i = 0; i < nodes_.size(); ++i) start(i);
        for (std::size_t i = 0; i < nodes_.size(); ++i) wait_serving(i);
    }
    // One partition for each list of brokers.
    void create(
        const std::string& name,
        const std::vector<std::vector<std::int32_t>>& replicas,
        const std::map<std::string, std::string>& configs = {}
    ) {
        kafka::CreateTopicsRequest request;
        request.timeout_ms = 20'000;
        auto& topic = request.topics.emplace_back();
        topic.name = name;
        topic.num_partitions = -1;
        topic.replication_factor = -1;
        for (const auto& brokers : replicas) {
            auto& assignment = topic.assignments.emplace_back();
            assignment.partition_index =
                PartitionId(static_cast<std::int32_t>(topic.assignments.size() - 1));
            for (const std::int32_t id : brokers) assignment.broker_ids.emplace_back(id);
        }
        for (const auto& [key, value] : configs) topic.configs.push_back({key, value});
        ASSERT_EQ(ask(0, request).topics.at(0).error_code, ErrorCode::kNone);
        const std::size_t first = index_of(BrokerId(replicas.front().front()));
        ASSERT_TRUE(run_until([&] { return replica(first, name) && replica(first, name)->leads(); })
        );
    }
    void set(std::int8_t type, std::string resource_name, std::string key, std::string value) {
        kafka::IncrementalAlterConfigsRequest request;
        auto& resource = request.resources.emplace_back();
        resource.resource_type = type;
        resource.resource_name = std::move(resource_name);
        resource.configs.push_back({std::move(key), 0, std::move(value)});
        EXPECT_EQ(ask(0, request).responses.at(0).error_code, ErrorCode::kNone);
    }

    PartitionPtr replica(std::size_t index, const std::string& topic) {
        return serves(index) ? services(index).partitions.find({topic, PartitionId(0)}) : nullptr;
    }
    std::size_t leader(const std::string& topic) {
        for (std::size_t i = 0; i < nodes_.size(); ++i) {
            if (const PartitionPtr here = replica(i, topic); here && here->leads()) return i;
        }
        return nodes_.size();
    }
    std::size_t in_sync(const std::string& topic) {
        return leader(topic) == nodes_.size() ? 0 : state(leader(topic), topic)->isr.size();
    }

    kafka::ProduceRequest produce_request(const std::string& name, std::size_t bytes) {
        kafka::RecordBatchBuilder builder({});
        const std::string value(bytes, 'x');
        EXPECT_TRUE(builder.add(kafka::text_record("k", value, client_world_.wall())));
        kafka::ProduceRequest request;
        request.acks = -1;
        request.timeout_ms = 10'000;
        auto& topic = request.topic_data.emplace_back();
        topic.name = name;
        topic.topic_id = services(0).metadata.image()->topic(name)->id;
        topic.partition_data.emplace_back().records =
            BufferSlice::copy_of(std::move(builder).build()->bytes().view());
        return request;
    }
    // Batches of one record each into partition 0, acknowledged by all in-sync replicas.
    void write(const std::string& topic, int batches, std::size_t bytes = 10) {
        ASSERT_TRUE(run_until([&] { return services(0).metadata.image()->topic(topic) != nullptr; })
        );
        for (int i = 0; i < batches; ++i) {
            ASSERT_TRUE(run_until([&] { return leader(topic) < nodes_.size(); }));
            const auto answer = ask(leader(topic), produce_request(topic, bytes));
            ASSERT_EQ(
                answer.responses.at(0).partition_responses.at(0).error_code, ErrorCode::kNone
            );
        }
    }
    kafka::FetchRequest fetch_request(const std::string& name, Offset from) {
        kafka::FetchRequest request;
        request.max_bytes = 50 << 20;
        auto& topic = request.topics.emplace_back();
        topic.topic = name;
        topic.topic_id = services(0).metadata.image()->topic(name)->id;
        auto& partition = topic.partitions.emplace_back();
        partition.fetch_offset = from;
        partition.partition_max_bytes = 8 << 20;
        return request;
    }
    void pass(Duration time) {
        (void)run_until([] { return false; }, time);
    }

    PeerOptions client_{.client_id = "test", .tls = std::nullopt};
};

}  // namespace sealane::broker
