#include "topology/console/console_rows.hpp"

#include "topology/judge/topology_answer.hpp"
#include "topology/model/graph.hpp"
#include "topology/report/answer_report.hpp"

#include <boost/json/array.hpp>

namespace sealane::topology {
namespace {

namespace json = boost::json;

json::object broker_row(std::int32_t id, const SeenCluster* seen) {
    const char* how = "unknown";
    if (seen != nullptr && seen->answers && seen->state) {
        const ClusterBroker* broker = seen->state->broker(BrokerId(id));
        how = broker == nullptr ? "away" : broker->fenced ? "fenced" : "up";
    }
    return {{"id", id}, {"state", how}};
}

json::array broker_rows(const Cluster& cluster, const SeenCluster* seen) {
    json::array rows;
    for (const Broker& broker : cluster.brokers) rows.push_back(broker_row(broker.id, seen));
    if (cluster.kind == ClusterKind::kKafka && seen != nullptr && seen->state)
        for (const ClusterBroker& broker : seen->state->brokers)
            rows.push_back(broker_row(broker.id.value, seen));
    return rows;
}

json::object finding(
    std::string_view what, std::string_view advice = "", std::string_view next = ""
) {
    return {{"what", what}, {"advice", advice}, {"next", next}};
}

json::array broker_ids(const std::vector<BrokerId>& brokers) {
    json::array ids;
    for (const BrokerId id : brokers) ids.push_back(id.value);
    return ids;
}

}  // namespace

json::value number_or_null(const std::optional<std::int64_t>& number) {
    return number ? json::value(*number) : json::value();
}
json::value ms_or_null(const std::optional<Duration>& span) {
    return span ? json::value(to_ms(*span)) : json::value();
}

void put_next_step(json::object& row, const NextStep& step, const OfferedCommands& commands) {
    row["advice"] = step.advice;
    row["urgency"] = step.urgency;
    row["next"] = "";
    if (!step.command) return;
    SuggestedCommand command = *step.command;
    // Without a topology, the only step is about the one cluster, which --cluster cannot name.
    if (!commands.access.empty()) command.flags = commands.access;
    row["next"] = commands.line(command);
}

json::object cluster_row(
    const Cluster& cluster, const SeenCluster* seen, const OfferedCommands& commands
) {
    json::object row{
        {"name", cluster.name.value},
        {"domain", cluster.domain.value},
        {"datacenter", cluster.datacenter.value},
        {"kind", commands.access.empty() ? json::value(name_of(cluster.kind)) : json::value()},
        {"verdict", nullptr},
        {"cause", ""},
        {"partitions", nullptr},
        {"brokers", broker_rows(cluster, seen)}
    };
    const std::string& name = cluster.name.value;
    put_next_step(row, seen == nullptr ? NextStep{} : step_for_cluster(seen->judged), commands);
    json::array findings;
    if (seen != nullptr && !seen->answers) {
        row["verdict"] = name_of(ClusterVerdict::kUnavailable);
        findings.push_back(finding("no broker answers: " + seen->trouble));
    } else if (seen != nullptr) {
        const ClusterVerdict verdict =
            seen->trouble.empty() ? seen->health.verdict : ClusterVerdict::kDegraded;
        row["verdict"] = name_of(verdict);
        if (seen->state) row["partitions"] = seen->state->partitions.size();
        if (!seen->trouble.empty())
            findings.push_back(finding("some requests failed: " + seen->trouble));
        for (const HealthFinding& one : seen->health.findings)
            findings.push_back(
                finding(one.what, one.advice, one.command ? commands.line(*one.command, name) : "")
            );
    }
    if (!findings.empty()) row["cause"] = findings.front().at("what");
    row["findings"] = std::move(findings);
    return row;
}

std::string cause_without_remedy(const LinkStatus& status) {
    if (!status.remedy) return status.cause;
    const std::string tail = ": " + status.remedy->text();
    if (!status.cause.ends_with(tail)) return status.cause;
    return status.cause.substr(0, status.cause.size() - tail.size());
}

json::object partition_placement(const ClusterPartition& partition) {
    const bool has_leader = partition.leader != kNoBroker;
    return {
        {"topic", partition.id.topic},
        {"partition", partition.id.partition.value},
        {"leader", has_leader ? json::value(partition.leader.value) : json::value()},
        {"replicas", broker_ids(partition.replicas)},
        {"in_sync", broker_ids(partition.in_sync)}
    };
}

std::optional<std::int64_t> size_at_leader(
    const std::map<BrokerId, BrokerDisk>& disks, const ClusterPartition& partition
) {
    const auto disk = disks.find(partition.leader);
    if (disk == disks.end()) return std::nullopt;
    const auto size = disk->second.sizes.find(partition.id);
    if (size == disk->second.sizes.end()) return std::nullopt;
    return size->second;
}

json::object link_row(
    const Link& link,
    const LinkStatus* status,
    const NextStep& next,
    const std::string& silent_mirror,
    std::optional<std::int64_t> lag_ms,
    const OfferedCommands& commands
) {
    json::object row{
        {"name", link.name.value},
        {"from", link.from.value},
        {"or_from", link.or_from ? json::value(link.or_from->value) : json::value()},
        {"reads", link.from.value},
        {"to", link.to.value},
        {"or_to", link.or_to ? json::value(link.or_to->value) : json::value()},
        {"writes", link.to.value},
        {"kind", name_of(link.kind)},
        {"topics", describe(link.topics, kPatternsShown)},
        {"verdict", nullptr},
        {"cause", ""},
        {"silent_mirror", nullptr},
        {"warnings", json::array()},
        {"lag", nullptr},
        {"last_lag", nullptr},
        {"lag_ms", number_or_null(lag_ms)},
        {"rpo_ms", ms_or_null(link.objectives.rpo)}
    };
    put_next_step(row, next, commands);
    if (status == nullptr) return row;
    row["reads"] = status->from;
    row["writes"] = status->to;
    row["verdict"] = name_of(status->verdict);
    if (status->has(FindingKind::kSiteOffline) && are_healthy({*status}))
        row["verdict"] = "OFFLINE";
    row["cause"] = cause_without_remedy(*status);
    if (status->verdict == LinkHealth::kStalled && !silent_mirror.empty())
        row["silent_mirror"] = silent_mirror;
    row["warnings"] = json::array(status->warnings.begin(), status->warnings.end());
    for (const std::string& line : further_faults(*status, status->findings))
        row["warnings"].as_array().emplace_back(line);
    if (status->lag_is_known) row["lag"] = status->lag();
    row["last_lag"] = number_or_null(status->last_lag);
    return row;
}

}  // namespace sealane::topology
