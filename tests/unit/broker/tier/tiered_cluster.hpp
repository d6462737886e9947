#pragma once
// Three brokers of three shards with one tiered topic, whose sealed segments leave the disks at
// once.

#include "broker/metadata/tier_decisions.hpp"
#include "broker/tier/tiered_partition.hpp"
#include "common/kafka/messages/list_offsets.hpp"
#include "common/kafka/records/control_record.hpp"
#include "common/kafka/records/record_reader.hpp"
#include "tests/unit/broker/replication/one_topic_cluster.hpp"
#include "tests/unit/mirror/backup/simulated_s3.hpp"

#include <gmock/gmock.h>

namespace sealane::broker {

class TieredCluster : public OneTopicCluster {
 protected:
    using Fetched = kafka::FetchResponse::PartitionData;
    static constexpr Duration kUnnamedLifetime = 20s;
    static constexpr Duration kDeletedLifetime = 60s;

    TieredCluster() {
        simulator_.set_shards(3);
        configs_["remote.storage.enable"] = "true";
        configs_["local.retention.bytes"] = "4096";
        configs_["file.delete.delay.ms"] = "0";
        make_tiered(3);
    }
    void make_tiered(std::size_t brokers) {
        make(brokers);
        for (const auto& node : nodes_) {
            TierConfig& tier = node->config.tier;
            tier.store = {.url = "s3://bucket", .endpoint = "http://s3"};
            tier.store.credentials = "aws_access_key_id = id\naws_secret_access_key = secret";
            tier.store.key = "MDEyMzQ1Njc4OWFiY2RlZjAxMjM0NTY3ODlhYmNkZWY=";
            tier.interval = 200ms;
            tier.unnamed_lifetime = kUnnamedLifetime;
            tier.deleted_lifetime = kDeletedLifetime;
            node->config.retention_check_interval = 1s;
        }
    }

    // Each broker gets a folder of its own instead, so the topic must have one replica.
    void use_folders() {
        for (const auto& node : nodes_) {
            node->config.tier.store = {"/folder"};
            node->disk.mount("/folder");
        }
    }
    simulation::Disk& folder(std::size_t index) { return nodes_[index]->disk.at("/folder"); }

    void start_brokers() {
        s3_.start();
        for (std::size_t i = 0; i < nodes_.size(); ++i) start(i);
        for (std::size_t i = 0; i < nodes_.size(); ++i) wait_serving(i);
    }
    // The topic then has one record, "v".
    void begin(std::int16_t replication = 3) {
        start_brokers();
        create_topic(replication);
        written_ = {"v"};
    }
    std::size_t leader() {
        for (std::size_t i = 0; i < nodes_.size(); ++i)
            if (serves(i) && replica(i) && replica(i)->leads()) return i;
        return nodes_.size();
    }
    Partition& led() { return *replica(leader()); }
    void wait_for_leader() {
        ASSERT_TRUE(run_until([&] { return leader() < nodes_.size(); }));
    }
    void pass(Duration time) {
        (void)run_until([] { return false; }, time);
    }
    TierCommit stored() {
        return stored_tier_commit(
            *services(leader()).metadata.image(), led().topic_id(), PartitionId(0)
        );
    }
    std::vector<kafka::DescribeLogDirsResponse::Condition> tier_conditions(std::size_t index) {
        auto all = services(index).conditions();
        std::erase_if(all, [](const auto& one) { return !one.kind.starts_with("tier-"); });
        return all;
    }

    void at_leader(const std::function<runtime::Task<void>(Partition&)>& work) {
        const PartitionPtr partition = replica(leader());
        bool is_done = false;
        nodes_[leader()]->tasks->spawn_on(partition->owner(), [&]() -> runtime::Task<void> {
            co_await work(*partition);
            is_done = true;
        });
        ASSERT_TRUE(run_until([&] { return is_done; }));
    }
    void append(BufferChain batches, AppendOrigin origin = AppendOrigin::kCoordinator) {
        at_leader([&](Partition& partition) -> runtime::Task<void> {
            const auto done = co_await partition.append(std::move(batches), origin);
            EXPECT_TRUE(done) << done.error().to_string();
            EXPECT_TRUE(co_await partition.wait_visible(partition.log_end(), Instant::never()));
        });
    }
    // A batch of one record that differs from all others.
    kafka::RecordBatch next_batch(kafka::BatchOptions options = {}) {
        written_.push_back(std::to_string(++serial_) + std::string(value_bytes_, '.'));
        kafka::RecordBatchBuilder builder(options);
        const WallTime at{client_world_.wall().ms + timestamps_ahead_ms_};
        EXPECT_TRUE(builder.add(kafka::text_record("k", written_.back(), at)));
        return *std::move(builder).build();
    }
    void write(int records) {
        for (int i = 0; i < records; ++i) append(next_batch().bytes());
    }
    // Until no running replica has the offset on its disk.
    void wait_until_tiered(Offset offset) {
        const auto is_gone = [&] {
            for (std::size_t i = 0; i < nodes_.size(); ++i)
                if (serves(i) && replica(i) && replica(i)->local_start().offset <= offset)
                    return false;
            return true;
        };
        ASSERT_TRUE(run_until(is_gone))
            << "the local start is " << led().local_start().offset.value;
    }
    void write_and_tier(int records) {
        write(records);
        const Offset last = led().log_end() - 1;
        write(static_cast<int>(3 * segment_bytes_ / value_bytes_) + 1);
        wait_until_tiered(last);
    }

    template <class Request>
    Request::Response ask(std::size_t broker, Request request) {
        typename Request::Response response;
        run([&]() -> runtime::Task<void> {
            auto answer = co_await peers_.send_to(
                {host(broker), kPort, ""},
                PeerLane::kController,
                std::move(request),
                client_world_.now() + 60s
            );
            EXPECT_TRUE(answer) << answer.error().to_string();
            if (answer) response = *std::move(answer);
        });
        return response;
    }
    kafka::FetchRequest fetch_request(const std::vector<Offset>& offsets) {
        kafka::FetchRequest request;
        request.max_wait_ms = 10'000;
        request.min_bytes = 1;
        request.isolation_level = 1;
        auto& topic = request.topics.emplace_back();
        topic.topic = kTopic;
        topic.topic_id = led().topic_id();
        for (const Offset offset : offsets) {
            auto& asked = topic.partitions.emplace_back();
            asked.partition = PartitionId(static_cast<std::int32_t>(topic.partitions.size()) - 1);
            asked.fetch_offset = offset;
            asked.partition_max_bytes = fetch_bytes_;
        }
        return request;
    }
    Fetched fetch(Offset from) {
        return ask(leader(), fetch_request({from})).responses.at(0).partitions.at(0);
    }
    // The committed values, as a stock consumer filters them.
    std::vector<std::string> consume(Offset next = Offset(0)) {
        std::vector<std::string> values;
        while (next < led().last_stable()) {
            const Fetched data = fetch(next);
            EXPECT_EQ(data.error_code, ErrorCode::kNone) << "at offset " << next.value;
            if (!data.records || data.records->empty()) break;
            auto listed = data.aborted_transactions.value_or(decltype(data.aborted_transactions
            )::value_type{});
            std::set<ProducerId> aborted;
            for (BufferSlice rest = data.records->joined(); !rest.empty();) {
                const kafka::RecordBatch batch = *kafka::RecordBatch::parse(rest);
                rest = rest.from(batch->size());
                next = batch->next_offset();
                std::erase_if(listed, [&](const auto& one) {
                    if (one.first_offset < next) aborted.insert(one.producer_id);
                    return one.first_offset < next;
                });
                if (batch->is_control()) aborted.erase(batch->producer_id());
                if (batch->is_control() || aborted.contains(batch->producer_id())) continue;
                auto reader = *kafka::RecordReader::open(batch);
                while (const auto record = *reader.next())
                    values.emplace_back(record->value->text());
            }
        }
        return values;
    }
    kafka::ListOffsetsResponse::ListOffsetsPartitionResponse list_offset(std::int64_t timestamp) {
        kafka::ListOffsetsRequest request;
        request.replica_id = kNoBroker;
        request.topics.emplace_back().name = kTopic;
        request.topics[0].partitions.emplace_back().timestamp = timestamp;
        return ask(leader(), std::move(request)).topics.at(0).partitions.at(0);
    }
    void trim(Offset below) {
        administer([&](client::Admin& admin, Instant deadline) -> runtime::Task<Status> {
            SEALANE_CO_CHECK(
                co_await admin.delete_records({kTopic, PartitionId(0)}, below, deadline)
            );
            co_return Status{};
        });
    }
    Status try_topic_config(const std::string& key, const std::string& value) {
        Status outcome;
        administer([&](client::Admin& admin, Instant deadline) -> runtime::Task<Status> {
            outcome = co_await admin.alter_configs(
                {.name = kTopic}, {{.key = key, .value = value}}, deadline
            );
            co_return Status{};
        });
        return outcome;
    }
    std::vector<std::string> objects(std::string_view part) const {
        std::vector<std::string> keys = bucket_.keys("");
        std::erase_if(keys, [part](const std::string& key) { return !key.contains(part); });
        return keys;
    }
    int reads_of(std::string_view part) const {
        int count = 0;
        for (const auto& [key, reads] : bucket_.reads) count += key.contains(part) ? reads : 0;
        return count;
    }
    // Starts the broker again with an empty disk.
    void replace(std::size_t index) {
        if (serves(index)) kill(index);
        nodes_[index]->disk.remove_tree("/data");
        start(index);
        wait_serving(index);
    }
    void wait_in_sync(std::size_t index) {
        const auto has_joined = [&] {
            return leader() < 3 && replica(index) && replica(index)->log_end() == led().log_end() &&
                   in_sync_as_seen(leader(), index);
        };
        ASSERT_TRUE(run_until(has_joined, 120s));
    }
    // Stops the others until this broker leads.
    void let_lead(std::size_t index) {
        for (int i = 0; i < 10 && leader() != index; ++i) {
            const std::size_t old = leader();
            const std::size_t third = 3 - old - index;
            if (i % 2 == 1) {
                stop(third);
                start(third);
            }
            stop(old);
            start(old);
            for (const std::size_t other : {old, third}) wait_serving(other);
            wait_for_leader();
            for (std::size_t all = 0; all < 3; ++all) wait_in_sync(all);
        }
        ASSERT_EQ(leader(), index);
    }

    mirror::testing::Bucket bucket_;
    simulation::SimProcess s3_{simulator_, network_, "s3", [this](simulation::SimWorld& world) {
                                   return std::make_unique<mirror::testing::SimulatedS3>(
                                       world, bucket_
                                   );
                               }};
    std::vector<std::string> written_;
    int serial_ = 0;
    std::size_t value_bytes_ = 400;
    std::size_t segment_bytes_ = 4096;
    std::int32_t fetch_bytes_ = 1500;
};

}  // namespace sealane::broker
