#include "topology/console/console_rows.hpp"

#include "common/base/shell_word.hpp"
#include "topology/model/graph.hpp"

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

json::object finding(std::string_view what, std::string_view next) {
    return {{"what", what}, {"next", next}};
}

// Advice may stand before the command, and a second command behind it.
json::object finding(const HealthFinding& one, const std::string& start) {
    if (one.next.starts_with("start ")) return finding(one.what, start);
    const auto begin = one.next.find("sealane ");
    std::string advice = one.next.substr(0, begin);
    if (advice.ends_with(": ")) advice.resize(advice.size() - 2);
    const std::string what = advice.empty() ? one.what : one.what + "; " + advice;
    if (begin == std::string::npos) return finding(what, "");
    return finding(what, one.next.substr(begin, one.next.find(", then ", begin) - begin));
}

std::string look_at(const std::string& cluster) {
    return "sealane cluster health --cluster=" + cluster;
}

// The topic that a cause begins with: "orders: recreated at the source, ..."
std::string topic_of(const std::string& cause) {
    return cause.substr(0, cause.find(": "));
}

}  // namespace

json::value number_or_null(const std::optional<std::int64_t>& number) {
    return number ? json::value(*number) : json::value();
}
json::value ms_or_null(const std::optional<Duration>& span) {
    return span ? json::value(to_ms(*span)) : json::value();
}

json::object cluster_row(
    const Cluster& cluster, const SeenCluster* seen, const std::string& start
) {
    json::object row{
        {"name", cluster.name.value},
        {"domain", cluster.domain.value},
        {"datacenter", cluster.datacenter.value},
        {"kind", name_of(cluster.kind)},
        {"verdict", nullptr},
        {"cause", ""},
        {"next", ""},
        {"partitions", nullptr},
        {"brokers", broker_rows(cluster, seen)}
    };
    json::array findings;
    if (seen != nullptr && !seen->answers) {
        row["verdict"] = name_of(ClusterVerdict::kUnavailable);
        findings.push_back(finding(
            "no broker answers: " + seen->trouble,
            cluster.kind == ClusterKind::kKafka ? look_at(cluster.name.value) : start
        ));
    } else if (seen != nullptr) {
        const ClusterVerdict verdict =
            seen->trouble.empty() ? seen->health.verdict : ClusterVerdict::kDegraded;
        row["verdict"] = name_of(verdict);
        if (seen->state) row["partitions"] = seen->state->partitions.size();
        if (!seen->trouble.empty())
            findings.push_back(finding("some requests failed: " + seen->trouble, ""));
        for (const HealthFinding& one : seen->health.findings)
            findings.push_back(finding(one, start));
    }
    if (!findings.empty()) {
        row["cause"] = findings.front().at("what");
        const auto helps = std::ranges::find_if(findings, [](const json::value& one) {
            return !one.at("next").as_string().empty();
        });
        if (helps != findings.end()) row["next"] = helps->at("next");
    }
    row["findings"] = std::move(findings);
    return row;
}

std::string next_command(const Link& link, const LinkStatus& status, const std::string& start) {
    const std::string& name = link.name.value;
    const LinkHealth verdict = status.verdict;
    // Many causes end with what to type.
    constexpr std::string_view kCommand = ": sealane ";
    const auto command = status.cause.rfind(kCommand);
    if (command != std::string::npos) return status.cause.substr(command + 2);
    if (verdict == LinkHealth::kPaused) return link_command("resume", name);
    if (!status.followed_over.empty()) return link_command("switchover", status.followed_over);
    if (verdict == LinkHealth::kPromoted && link.kind == LinkKind::kReplica &&
        status.writes_at_target())
        return status.lag_is_known ? link_command("rejoin", name) : start;
    if (verdict == LinkHealth::kBroken && status.cause.contains(": recreated at the source"))
        return link_command("renew", name) + " " + shell_word(topic_of(status.cause));
    if (verdict == LinkHealth::kBroken) return link_command("verify", name);
    if (verdict == LinkHealth::kStalled && status.cause.starts_with("the mirror process"))
        return start;
    // Whoever does not answer is named in front of the reason.
    const bool target_is_silent = status.cause.contains(": " + status.to + ": ");
    if (verdict == LinkHealth::kTargetLost || target_is_silent) return look_at(status.to);
    if (verdict == LinkHealth::kSourceLost || verdict == LinkHealth::kUnreachable)
        return look_at(status.from);
    return verdict == LinkHealth::kStalled ? "sealane link status" : "";
}

json::object link_row(
    const Link& link,
    const LinkStatus* status,
    std::optional<std::int64_t> lag_ms,
    const std::string& start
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
        {"next", ""},
        {"lag", nullptr},
        {"last_lag", nullptr},
        {"lag_ms", number_or_null(lag_ms)},
        {"rpo_ms", ms_or_null(link.objectives.rpo)}
    };
    if (status == nullptr) return row;
    row["reads"] = status->from;
    row["writes"] = status->to;
    row["verdict"] = name_of(status->verdict);
    row["cause"] = status->cause;
    row["next"] = next_command(link, *status, start);
    if (status->lag_is_known) row["lag"] = status->lag();
    row["last_lag"] = number_or_null(status->last_lag);
    return row;
}

}  // namespace sealane::topology
