// Figures under the names of Kafka's exporters, from a cluster whose groups read partitions that
// other brokers lead than the group's coordinator.
#include "broker/app/exporter_figures.hpp"

#include "common/client/committed_offsets.hpp"
#include "tests/unit/broker/app/cluster_fixture.hpp"

namespace sealane::broker {
namespace {

using runtime::Task;

constexpr std::int32_t kPartitions = 6;

// Every series with its labels, from all brokers.
class Series : public runtime::MetricSink {
 public:
    void counter(
        std::string_view name, std::string_view help, double value, runtime::MetricLabels labels
    ) override {
        gauge(name, help, value, labels);
    }
    void gauge(std::string_view name, std::string_view, double value, runtime::MetricLabels labels)
        override {
        std::string key(name);
        for (const auto& [label, text] : labels) key += " " + text;
        values.emplace(std::move(key), value);
    }
    [[nodiscard]] std::vector<double> of(const std::string& key) const {
        std::vector<double> found;
        const auto [from, to] = values.equal_range(key);
        for (auto at = from; at != to; ++at) found.push_back(at->second);
        return found;
    }

 private:
    std::multimap<std::string, double> values;
};

class ExporterFiguresTest : public BrokerCluster {
 protected:
    // Partition p of "t" gets p + 3 records, of which the group has read three.
    void write_and_commit() {
        run([&]() -> Task<void> {
            client::ClusterClient cluster(client_world_, client_options());
            client::Admin admin(cluster);
            client::NewTopic topic;
            topic.name = "t";
            topic.partitions = kPartitions;
            topic.replication = 1;
            const Instant deadline = client_world_.now() + 60s;
            EXPECT_TRUE(co_await admin.create_topic(topic, deadline));
            client::Producer producer(cluster, {.linger = 1ms});
            std::map<TopicPartition, client::CommittedOffset> read;
            for (std::int32_t p = 0; p < kPartitions; ++p) {
                read[{"t", PartitionId(p)}].offset = Offset(3);
                for (int i = 0; i < p + 3; ++i) {
                    const auto record = kafka::text_record("", "x", client_world_.wall());
                    EXPECT_TRUE(co_await producer.send("t", PartitionId(p), record, deadline));
                }
            }
            EXPECT_TRUE(co_await client::commit_offsets(cluster, "g", read, {}, deadline));
            co_await producer.stop();
            co_await cluster.stop();
        });
    }
    Series all() {
        Series series;
        run([&]() -> Task<void> {
            for (const auto& node : nodes_) {
                if (!node->broker) continue;
                (co_await node->broker->exporter_figures().sample()).collect(series);
            }
        });
        return series;
    }
};

TEST_F(ExporterFiguresTest, EachSeriesComesFromOneBroker) {
    start_all(3);
    write_and_commit();
    const Series series = all();
    const auto one = [](double value) { return std::vector<double>{value}; };
    for (std::int32_t p = 0; p < kPartitions; ++p) {
        const std::string partition = "t " + std::to_string(p);
        EXPECT_EQ(series.of("kafka_topic_partition_current_offset " + partition), one(p + 3));
        EXPECT_EQ(series.of("kafka_topic_partition_replicas " + partition), one(1));
        EXPECT_EQ(series.of("kafka_consumergroup_lag g " + partition), one(p));
        EXPECT_EQ(series.of("kafka_consumergroup_current_offset g " + partition), one(3));
    }
    EXPECT_EQ(series.of("kafka_consumergroup_lag_sum g t"), one(15));
    EXPECT_EQ(series.of("kafka_consumergroup_members g"), one(0));
    EXPECT_EQ(series.of("kafka_topic_partitions t"), one(kPartitions));
    EXPECT_EQ(series.of("kafka_brokers"), one(3));
}

// Nobody knows how far the partitions of a dead broker go, so the lag there is not given.
TEST_F(ExporterFiguresTest, WhatIsNotKnownIsLeftOut) {
    start_all(3);
    write_and_commit();
    const auto coordinator = [this] {
        for (std::size_t i = 0; i < nodes_.size(); ++i)
            if (!services(i).groups.standings().empty()) return i;
        return nodes_.size();
    }();
    ASSERT_LT(coordinator, nodes_.size());
    const std::size_t victim = (coordinator + 1) % 3;
    const auto image = services(coordinator).metadata.image();
    kill(victim);
    const Series series = all();
    for (std::int32_t p = 0; p < kPartitions; ++p) {
        const auto* partition = image->partition(TopicPartition{"t", PartitionId(p)});
        const bool known = index_of(partition->leader) != victim;
        const auto lag = series.of("kafka_consumergroup_lag g t " + std::to_string(p));
        EXPECT_EQ(lag.size(), known ? 1U : 0U) << p;
    }
    EXPECT_TRUE(series.of("kafka_consumergroup_lag_sum g t").empty());
}

}  // namespace
}  // namespace sealane::broker
