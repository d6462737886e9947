#include "topology/console/topic_answer.hpp"

#include "common/client/admin.hpp"
#include "topology/base/response_timeout.hpp"
#include "topology/cluster/cluster_reader.hpp"
#include "topology/links/topic_origins.hpp"

namespace sealane::topology {
namespace {

namespace json = boost::json;
using runtime::Task;

constexpr ResponseTimeout kTopicStepTimeout{3s};
constexpr std::size_t kTopicPartitionsShown = 500;

using ListedOffsets = std::map<TopicPartition, Result<client::ListedOffset>>;
using BrokerDisks = std::map<BrokerId, BrokerDisk>;

// A partition without a leader is left out, because asking for it would only time out.
Task<ListedOffsets> offsets_at(
    client::ClusterClient& cluster, const ClusterState& topic, client::StartAt place
) {
    std::map<TopicPartition, client::StartAt> places;
    for (const ClusterPartition& partition : topic.partitions)
        if (partition.leader != kNoBroker) places.emplace(partition.id, place);
    const Instant limit = cluster.world().now() + kTopicStepTimeout;
    co_return co_await client::list_offsets(cluster, std::move(places), false, limit);
}

std::optional<std::int64_t> listed_offset(const ListedOffsets& listed, const TopicPartition& id) {
    const auto found = listed.find(id);
    if (found == listed.end() || !found->second) return std::nullopt;
    return found->second->offset.value;
}

// A total is unknown as soon as one of its parts is.
void add_to_total(std::optional<std::int64_t>& total, const std::optional<std::int64_t>& part) {
    total = total && part ? std::optional(*total + *part) : std::nullopt;
}

void add_partition_rows(
    const ClusterState& topic,
    const ListedOffsets& begins,
    const ListedOffsets& ends,
    const BrokerDisks& disks,
    json::object& answer
) {
    json::array rows;
    std::optional<std::int64_t> all_bytes = 0;
    std::optional<std::int64_t> all_offsets = 0;
    std::optional<std::int64_t> all_remote = 0;
    bool is_tiered = false;
    for (const ClusterPartition& partition : topic.partitions) {
        const auto begin = listed_offset(begins, partition.id);
        const auto end = listed_offset(ends, partition.id);
        const auto bytes = size_at_leader(disks, partition);
        const auto tiered = tiered_sizes_at(disks, partition.leader, partition.id);
        is_tiered = is_tiered || tiered.has_value();
        add_to_total(all_remote, tiered ? std::optional(tiered->remote_bytes) : std::nullopt);
        add_to_total(all_bytes, bytes);
        add_to_total(all_offsets, begin && end ? std::optional(*end - *begin) : std::nullopt);
        if (rows.size() == kTopicPartitionsShown) continue;
        json::object row = partition_placement(partition);
        row["begin"] = number_or_null(begin);
        row["end"] = number_or_null(end);
        row["bytes"] = number_or_null(bytes);
        if (tiered) row["local_start"] = tiered->local_start.value;
        if (tiered) row["remote_bytes"] = tiered->remote_bytes;
        rows.push_back(std::move(row));
    }
    answer["partitions"] = std::move(rows);
    answer["partitions_total"] = topic.partitions.size();
    answer["bytes"] = number_or_null(all_bytes);
    if (is_tiered) answer["remote_bytes"] = number_or_null(all_remote);
    answer["offsets"] = number_or_null(all_offsets);
}

Task<void> add_topic_settings(
    client::ClusterClient& cluster, std::string topic, json::object& answer
) {
    client::Admin admin(cluster);
    const auto settings = co_await admin.describe_configs(
        {client::ConfigResource::Type::kTopic, std::move(topic)},
        cluster.world().now() + kTopicStepTimeout
    );
    if (!settings) {
        answer["settings"] = nullptr;
        answer["settings_error"] = settings.error().to_string();
        co_return;
    }
    json::array rows;
    for (const auto& [name, entry] : *settings)
        rows.push_back(json::object{
            {"name", name},
            {"value", entry.value ? json::value(*entry.value) : json::value()},
            {"default", entry.is_default}
        });
    answer["settings"] = std::move(rows);
}

// The links that read the topic from the cluster, and the replica links that write it there.
json::array links_of_topic(
    const ConsoleState& state, const std::string& cluster, const std::string& topic
) {
    json::array names;
    for (const Link& link : state.topology().links) {
        const LinkStatus* status = state.link(link.name.value);
        if (status == nullptr || !link.topics.selects(topic)) continue;
        if (status->from == cluster || (status->to == cluster && link.kind == LinkKind::kReplica))
            names.emplace_back(link.name.value);
    }
    return names;
}

}  // namespace

Task<Result<json::object>> answer_topic(ConsoleState& state, telemetry::HttpRequest request) {
    const std::string cluster_name = request.parameter("cluster");
    const std::string name = request.parameter("name");
    SEALANE_CO_TRY(client::ClusterClient* const cluster, state.pool().get(cluster_name));
    const SeenCluster* seen = state.cluster(cluster_name);
    if (seen == nullptr || !seen->answers || !seen->state)
        co_return fail(ErrorCode::kNetworkException, cluster_name + " does not answer");
    // A copy of the topic's part, because the next refresh replaces the cluster's state.
    ClusterState topic;
    topic.brokers = seen->state->brokers;
    for (const ClusterPartition& partition : seen->state->partitions)
        if (partition.id.topic == name) topic.partitions.push_back(partition);
    if (topic.partitions.empty())
        co_return fail(ErrorCode::kNotFound, cluster_name + " has no topic " + name);
    const ListedOffsets begins = co_await offsets_at(*cluster, topic, client::StartAt::earliest());
    const ListedOffsets ends = co_await offsets_at(*cluster, topic, client::StartAt::latest());
    const BrokerDisks disks =
        co_await read_disks(*cluster, topic, cluster->world().now() + kTopicStepTimeout);
    json::object answer{{"name", name}, {"links", links_of_topic(state, cluster_name, name)}};
    add_partition_rows(topic, begins, ends, disks, answer);
    co_await add_topic_settings(*cluster, name, answer);
    co_return answer;
}

Task<Result<json::object>> answer_topic_origins(
    ConsoleState& state, telemetry::HttpRequest request
) {
    const Instant deadline = state.pool().world().now() + kTopicStepTimeout;
    SEALANE_CO_TRY(
        const TopicOrigins origins,
        co_await read_topic_origins(
            state.pool(),
            request.parameter("cluster"),
            request.parameter("name"),
            OriginDetail::kAll,
            deadline
        )
    );
    co_return topic_origins_json(origins);
}

}  // namespace sealane::topology
