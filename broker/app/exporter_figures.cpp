#include "broker/app/exporter_figures.hpp"

#include "broker/api/count_request.hpp"
#include "broker/peers/peers.hpp"
#include "broker/replication/topic_traffic.hpp"
#include "common/kafka/messages/list_offsets.hpp"

#include <algorithm>
#include <map>
#include <string>
#include <utility>

namespace sealane::broker {

using runtime::Task;

namespace {

constexpr Duration kFiguresPatience = 2s;

template <class Number>
double figure(Number value) {
    return static_cast<double>(value);
}

std::string text_of(PartitionId partition) {
    return std::to_string(partition.value);
}

// Empty unless this broker leads the partition.
Task<std::optional<Result<std::int64_t>>> lag_at_leader(
    const Services& services, TopicPartition id, Offset committed
) {
    const PartitionPtr partition = services.partitions.find(id);
    if (partition == nullptr || !partition->leads()) co_return std::nullopt;
    co_return std::make_optional(
        co_await partition->count_records(committed, partition->high_watermark())
    );
}

}  // namespace

Task<void> ExporterFigures::refresh() {
    const auto image = services_.partitions.image();
    if (!image || !services_.groups.standings) co_return;
    auto groups = services_.groups.standings();
    Lags lags;
    std::map<BrokerId, Committed> elsewhere;
    for (const GroupStanding& group : groups) {
        for (const auto& [partition, offset] : group.committed) {
            const auto lag = co_await lag_at_leader(services_, partition, offset);
            if (lag) {
                if (lag->has_value()) lags[{partition, offset}] = **lag;
                continue;
            }
            const PartitionState* state = image->partition(partition);
            if (state != nullptr && state->leader != kNoBroker)
                elsewhere[state->leader][partition].push_back(offset);
        }
    }
    const Instant deadline = services_.world.now() + kFiguresPatience;
    for (const auto& [leader, partitions] : elsewhere)
        co_await ask(leader, partitions, deadline, lags);
    groups_ = std::move(groups);
    lags_ = std::move(lags);
}

Task<void> ExporterFigures::ask(
    BrokerId leader, const Committed& partitions, Instant deadline, Lags& lags
) const {
    const auto answer = co_await services_.peers.send(
        leader, PeerLane::kBroker, count_request(partitions), deadline
    );
    if (!answer) co_return;
    for (const auto& topic : answer->topics) {
        for (const auto& found : topic.partitions) {
            const auto asked = partitions.find({topic.name, found.partition_index});
            if (found.error_code != ErrorCode::kNone || asked == partitions.end()) continue;
            for (std::size_t i = 0; i < asked->second.size(); ++i)
                lags[{asked->first, asked->second[i]}] = found.count_for(asked->second, i);
        }
    }
}

void ExporterFigures::collect(runtime::MetricSink& sink) const {
    const auto image = services_.partitions.image();
    if (!image) return;
    const bool controller = services_.active_controller() == services_.config.node_id;
    sink.gauge(
        "kafka_controller_kafkacontroller_activecontrollercount",
        "1 on the active controller",
        controller ? 1 : 0
    );
    if (controller) collect_cluster(*image, sink);
    collect_topics(*image, controller, sink);
    collect_offsets(sink);
    collect_replicas(sink);
    collect_requests(sink);
    collect_groups(sink);
}

void ExporterFigures::count_unclean_elections(const Image& before, const Image& after) {
    for (const auto& [name, topic] : after.topics()) {
        const Image::TopicPtr old = before.topic(topic->id);
        if (old == nullptr || old == topic) continue;
        for (std::size_t i = 0; i < std::min(old->partitions.size(), topic->partitions.size());
             ++i) {
            const PartitionState& now = topic->partitions[i];
            if (now.leader == services_.config.node_id && now.recovering &&
                !old->partitions[i].recovering)
                ++unclean_elections_;
        }
    }
}

void ExporterFigures::collect_replicas(runtime::MetricSink& sink) const {
    std::size_t under = 0;
    std::size_t at = 0;
    for (const auto& [id, partition] : services_.partitions.all()) {
        if (partition->closed()) continue;
        const runtime::MetricLabels labels{
            {"topic", id.topic}, {"partition", text_of(id.partition)}
        };
        sink.gauge(
            "kafka_log_log_size",
            "Bytes on this disk",
            figure(partition->log().size_bytes()),
            labels
        );
        if (!partition->leads()) continue;
        const std::size_t replicas = partition->replica_count();
        const bool is_under = partition->is_under_min_isr();
        const bool is_at = std::cmp_equal(
            partition->leadership().isr().size(),
            min_insync_replicas(partition->config().min_insync_replicas, replicas)
        );
        under += is_under ? 1 : 0;
        at += is_at ? 1 : 0;
        sink.gauge("kafka_cluster_partition_replicascount", "Replicas", figure(replicas), labels);
        sink.gauge("kafka_cluster_partition_underminisr", "1: yes", figure(is_under), labels);
        sink.gauge("kafka_cluster_partition_atminisr", "1: yes", figure(is_at), labels);
    }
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
    sink.counter(
        "kafka_controller_controllerstats_uncleanleaderelections_total",
        "Unclean elections of this broker",
        figure(unclean_elections_)
    );
}

void ExporterFigures::collect_requests(runtime::MetricSink& sink) const {
    std::map<std::string, PartitionRequests> topics;
    for (const auto& [id, partition] : services_.partitions.all()) {
        const PartitionRequests& one = partition->requests();
        PartitionRequests& sum = topics[id.topic];
        sum.produced += one.produced;
        sum.refused_produces += one.refused_produces;
        sum.fetches += one.fetches;
        sum.failed_fetches += one.failed_fetches;
    }
    for (const auto& [topic, sum] : topics) {
        const auto counter = [&](const std::string& what, std::string_view help, std::uint64_t value
                             ) {
            sink.counter(
                "kafka_server_brokertopicmetrics_" + what, help, figure(value), {{"topic", topic}}
            );
        };
        counter(
            "totalproducerequests_total",
            "Writes to its partitions",
            sum.produced + sum.refused_produces
        );
        counter("failedproducerequests_total", "Writes that were refused", sum.refused_produces);
        counter("totalfetchrequests_total", "Reads of its partitions", sum.fetches);
        counter("failedfetchrequests_total", "Reads that the disk failed", sum.failed_fetches);
    }
    for (const auto& [listener, open] : connections_())
        sink.gauge(
            "kafka_server_socket_server_metrics_connection_count",
            "Open connections",
            figure(open),
            {{"listener", listener}}
        );
}

void ExporterFigures::collect_cluster(const Image& image, runtime::MetricSink& sink) const {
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
void ExporterFigures::collect_topics(const Image& image, bool controller, runtime::MetricSink& sink)
    const {
    std::size_t led = 0;
    std::size_t short_of_replicas = 0;
    for (const auto& [name, topic] : image.topics()) {
        std::int32_t index = 0;
        for (const PartitionState& state : topic->partitions) {
            const std::string partition = std::to_string(index++);
            const bool leads = state.leader == services_.config.node_id;
            if (!leads && !(controller && state.leader == kNoBroker)) continue;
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
        "kafka_server_replicamanager_partitioncount",
        "Replicas here",
        figure(services_.partitions.all().size())
    );
    sink.gauge(
        "kafka_server_replicamanager_underreplicatedpartitions",
        "Partitions led here with a replica out of sync",
        figure(short_of_replicas)
    );
}

void ExporterFigures::collect_offsets(runtime::MetricSink& sink) const {
    for (const auto& [id, partition] : services_.partitions.all()) {
        if (!partition->leads()) continue;
        const auto gauge = [&](std::string_view what, std::string_view help, Offset value) {
            const std::string number = text_of(id.partition);
            sink.gauge(
                what, help, figure(value.value), {{"topic", id.topic}, {"partition", number}}
            );
        };
        gauge("kafka_topic_partition_current_offset", "Its end", partition->high_watermark());
        gauge("kafka_topic_partition_oldest_offset", "Its start", partition->log_start());
    }
    for (const auto& [topic, sum] : totals_by_topic(services_.partitions)) {
        const auto counter = [&](std::string_view what, std::string_view help, std::uint64_t value
                             ) {
            const std::string name = "kafka_server_brokertopicmetrics_" + std::string(what);
            sink.counter(name, help, figure(value), {{"topic", std::string(topic)}});
        };
        counter("messagesin_total", "Records written here", sum.traffic.records_in);
        counter("bytesin_total", "Bytes written here", sum.traffic.bytes_in);
        counter("bytesout_total", "Bytes that consumers read here", sum.traffic.bytes_out);
    }
}

void ExporterFigures::collect_groups(runtime::MetricSink& sink) const {
    for (const GroupStanding& group : groups_) {
        const double members = figure(group.members);
        sink.gauge(
            "kafka_consumergroup_members", "Members", members, {{"consumergroup", group.group_id}}
        );
        collect_group(group, sink);
    }
}

void ExporterFigures::collect_group(const GroupStanding& group, runtime::MetricSink& sink) const {
    struct Sum {
        std::int64_t offsets = 0;
        std::int64_t lag = 0;
        bool known = true;
    };
    std::map<std::string, Sum> topics;
    const std::pair<std::string_view, std::string> name{"consumergroup", group.group_id};
    for (const auto& [id, offset] : group.committed) {
        Sum& sum = topics[id.topic];
        sum.offsets += offset.value;
        const auto gauge = [&](std::string_view what, std::string_view help, std::int64_t value) {
            const std::string partition = text_of(id.partition);
            sink.gauge(
                what, help, figure(value), {name, {"topic", id.topic}, {"partition", partition}}
            );
        };
        gauge("kafka_consumergroup_current_offset", "Committed", offset.value);
        const auto counted = lags_.find({id, offset});
        sum.known = sum.known && counted != lags_.end();
        if (counted == lags_.end()) continue;
        const std::int64_t lag = std::max<std::int64_t>(counted->second, 0);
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

}  // namespace sealane::broker
