#include "broker/app/exporter_sample.hpp"

#include <algorithm>
#include <ranges>
#include <string>
#include <utility>

namespace sealane::broker {
namespace {

template <class Number>
double figure(Number value) {
    return static_cast<double>(value);
}

std::string text_of(PartitionId partition) {
    return std::to_string(partition.value);
}

void collect_cluster(const Image& image, runtime::MetricSink& sink) {
    const auto active = std::ranges::count_if(image.brokers(), [&image](const auto& entry) {
        return image.is_active(entry.first);
    });
    std::size_t offline = 0;
    for (const auto& [name, topic] : image.topics()) {
        sink.gauge(
            "kafka_topic_partitions",
            "Partitions of the topic",
            figure(topic->partitions.size()),
            {{"topic", name}}
        );
        for (const PartitionState& state : topic->partitions)
            offline += state.leader == kNoBroker ? 1 : 0;
    }
    sink.gauge("kafka_brokers", "Brokers that serve", figure(active));
    sink.gauge(
        "kafka_controller_kafkacontroller_offlinepartitionscount",
        "Partitions without a leader",
        figure(offline)
    );
}

// Of partitions led here, and at the active controller of those that nobody leads.
void collect_topics(const ExporterSample& sample, runtime::MetricSink& sink) {
    std::size_t led = 0;
    std::size_t short_of_replicas = 0;
    for (const auto& [name, topic] : sample.image->topics()) {
        std::int32_t index = 0;
        for (const PartitionState& state : topic->partitions) {
            const std::string partition = std::to_string(index++);
            const bool leads = state.leader == sample.node_id;
            if (!leads && !(sample.is_controller && state.leader == kNoBroker)) continue;
            const bool lacks = state.isr.size() < state.replicas.size();
            const bool preferred = !state.replicas.empty() && state.replicas[0] == state.leader;
            led += leads ? 1 : 0;
            short_of_replicas += leads && lacks ? 1 : 0;
            const auto gauge = [&](std::string_view what, std::string_view help, double value) {
                sink.gauge(what, help, value, {{"topic", name}, {"partition", partition}});
            };
            gauge("kafka_topic_partition_leader", "-1: none", figure(state.leader.value));
            gauge("kafka_topic_partition_replicas", "Replicas", figure(state.replicas.size()));
            gauge("kafka_topic_partition_in_sync_replica", "In sync", figure(state.isr.size()));
            gauge("kafka_topic_partition_under_replicated_partition", "1: yes", lacks ? 1 : 0);
            gauge("kafka_topic_partition_leader_is_preferred", "1: yes", preferred ? 1 : 0);
        }
    }
    sink.gauge("kafka_server_replicamanager_leadercount", "Partitions led here", figure(led));
    sink.gauge(
        "kafka_server_replicamanager_underreplicatedpartitions",
        "Partitions led here with a replica out of sync",
        figure(short_of_replicas)
    );
}

void collect_replicas(const ExporterSample& sample, runtime::MetricSink& sink) {
    std::size_t count = 0;
    std::size_t under = 0;
    std::size_t at = 0;
    for (const ExporterSample::Replica& replica : std::views::join(sample.replicas)) {
        ++count;
        const runtime::MetricLabels labels{
            {"topic", replica.id.topic}, {"partition", text_of(replica.id.partition)}
        };
        const auto gauge = [&](std::string_view name, std::string_view help, auto value) {
            sink.gauge(name, help, figure(value), labels);
        };
        gauge("kafka_log_log_size", "Bytes on this disk", replica.bytes);
        if (!replica.leadership) continue;
        const ExporterSample::Leadership& led = *replica.leadership;
        under += led.is_under_min_isr ? 1 : 0;
        at += led.is_at_min_isr ? 1 : 0;
        gauge("kafka_cluster_partition_replicascount", "Replicas", led.replicas);
        gauge("kafka_cluster_partition_underminisr", "1: yes", led.is_under_min_isr);
        gauge("kafka_cluster_partition_atminisr", "1: yes", led.is_at_min_isr);
        gauge("kafka_topic_partition_current_offset", "Its end", led.end.value);
        gauge("kafka_topic_partition_oldest_offset", "Its start", led.start.value);
    }
    sink.gauge("kafka_server_replicamanager_partitioncount", "Replicas here", figure(count));
    sink.gauge(
        "kafka_server_replicamanager_underminisrpartitioncount",
        "Partitions led here that refuse acks=all",
        figure(under)
    );
    sink.gauge(
        "kafka_server_replicamanager_atminisrpartitioncount",
        "Partitions led here that cannot spare a replica",
        figure(at)
    );
}

void collect_traffic(const ExporterSample& sample, runtime::MetricSink& sink) {
    std::map<std::string, ExporterSample::Replica> topics;
    for (const ExporterSample::Replica& one : std::views::join(sample.replicas)) {
        ExporterSample::Replica& sum = topics[one.id.topic];
        sum.requests.produced += one.requests.produced;
        sum.requests.refused_produces += one.requests.refused_produces;
        sum.requests.fetches += one.requests.fetches;
        sum.requests.failed_fetches += one.requests.failed_fetches;
        sum.records_in += one.records_in;
        sum.bytes_in += one.bytes_in;
        sum.bytes_out += one.bytes_out;
    }
    for (const auto& [topic, sum] : topics) {
        const auto counter = [&](const std::string& what, std::string_view help, auto value) {
            sink.counter(
                "kafka_server_brokertopicmetrics_" + what, help, figure(value), {{"topic", topic}}
            );
        };
        const auto& [produced, refused, fetches, failed_fetches] = sum.requests;
        counter("totalproducerequests_total", "Writes to its partitions", produced + refused);
        counter("failedproducerequests_total", "Writes that were refused", refused);
        counter("totalfetchrequests_total", "Reads of its partitions", fetches);
        counter("failedfetchrequests_total", "Reads that the disk failed", failed_fetches);
        counter("messagesin_total", "Records written here", sum.records_in);
        counter("bytesin_total", "Bytes written here", sum.bytes_in);
        counter("bytesout_total", "Bytes that consumers read here", sum.bytes_out);
    }
}

void collect_group(const ExporterSample::Group& group, runtime::MetricSink& sink) {
    struct Sum {
        std::int64_t offsets = 0;
        std::int64_t lag = 0;
        bool known = true;
    };
    std::map<std::string, Sum> topics;
    const std::pair<std::string_view, std::string> name{"consumergroup", group.standing.group_id};
    sink.gauge("kafka_consumergroup_members", "Members", figure(group.standing.members), {name});
    for (std::size_t i = 0; const auto& [id, offset] : group.standing.committed) {
        Sum& sum = topics[id.topic];
        sum.offsets += offset.value;
        const auto gauge = [&](std::string_view what, std::string_view help, std::int64_t value) {
            const std::string partition = text_of(id.partition);
            sink.gauge(
                what, help, figure(value), {name, {"topic", id.topic}, {"partition", partition}}
            );
        };
        gauge("kafka_consumergroup_current_offset", "Committed", offset.value);
        const std::optional<std::int64_t>& counted = group.lags.at(i++);
        sum.known = sum.known && counted.has_value();
        if (!counted) continue;
        const std::int64_t lag = std::max<std::int64_t>(*counted, 0);
        sum.lag += lag;
        gauge("kafka_consumergroup_lag", "Records behind the end", lag);
    }
    for (const auto& [topic, sum] : topics) {
        const auto gauge = [&](std::string_view what, std::string_view help, std::int64_t value) {
            sink.gauge(what, help, figure(value), {name, {"topic", topic}});
        };
        gauge("kafka_consumergroup_current_offset_sum", "Committed", sum.offsets);
        if (sum.known) gauge("kafka_consumergroup_lag_sum", "Records behind the end", sum.lag);
    }
}

}  // namespace

void ExporterSample::collect(runtime::MetricSink& sink) const {
    if (!image) return;
    sink.gauge(
        "kafka_controller_kafkacontroller_activecontrollercount",
        "1 on the active controller",
        is_controller ? 1 : 0
    );
    sink.counter(
        "kafka_controller_controllerstats_uncleanleaderelections_total",
        "Unclean elections of this broker",
        figure(unclean_elections)
    );
    for (const auto& [listener, open] : connections)
        sink.gauge(
            "kafka_server_socket_server_metrics_connection_count",
            "Open connections",
            figure(open),
            {{"listener", listener}}
        );
    if (is_controller) collect_cluster(*image, sink);
    collect_topics(*this, sink);
    collect_replicas(*this, sink);
    collect_traffic(*this, sink);
    for (const Group& group : groups) collect_group(group, sink);
}

}  // namespace sealane::broker
