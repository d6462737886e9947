#include "topology/status/status_tables.hpp"

#include "common/base/text.hpp"
#include "topology/cluster/cluster_report.hpp"
#include "topology/deploy/clusters/pair_changes.hpp"
#include "topology/report/answer_report.hpp"
#include "topology/report/link_report.hpp"
#include "topology/report/pair_report.hpp"

#include <algorithm>

namespace sealane::topology {
namespace {

constexpr std::size_t kMostBriefRows = 20;
constexpr std::size_t kTroubledRowsOfFleet = 5;

// The tables of a fleet would push the answer off the screen. Keeps only the first rows that have a
// fault, and returns the line about the others.
template <class Row>
std::string shorten_fleet(
    std::vector<Row>& rows, StatusLayout layout, bool (*is_well)(const Row&)
) {
    if (layout != StatusLayout::kBrief || rows.size() <= kMostBriefRows) return "";
    const std::size_t all = rows.size();
    const std::size_t well = std::erase_if(rows, is_well);
    rows.resize(std::min(rows.size(), kTroubledRowsOfFleet));
    return concat(well, " of ", all, " have no fault; --verbose lists all\n");
}

struct ClusterCounts {
    std::int64_t live_brokers = 0;
    std::int64_t brokers = 0;
    std::int64_t topics = 0;
    std::int64_t partitions = 0;
};

enum class CountedTopics : std::uint8_t { kOfUsers, kAll };

ClusterCounts counts_of_cluster(const ClusterState& state, CountedTopics counted) {
    ClusterCounts counts{
        std::ranges::count(state.brokers, false, &ClusterBroker::fenced),
        std::ssize(state.brokers) + std::ssize(state.unregistered())
    };
    std::set<std::string_view> topics;
    for (const ClusterPartition& partition : state.partitions) {
        if (counted == CountedTopics::kOfUsers && partition.id.topic.starts_with("__")) continue;
        topics.insert(partition.id.topic);
        ++counts.partitions;
    }
    counts.topics = std::ssize(topics);
    return counts;
}

std::string cluster_table_text(std::vector<CheckedCluster> clusters, StatusLayout layout) {
    const std::string rest = shorten_fleet<CheckedCluster>(clusters, layout, [](const auto& one) {
        return one.is_healthy();
    });
    Table table({"CLUSTER", "HEALTH", "BROKERS", "TOPICS", "PARTITIONS"});
    std::string notes;
    for (const auto& [name, state, health, judged] : clusters) {
        if (!state) {
            table.row({name, std::string(name_of(ClusterVerdict::kUnavailable)), "-", "-", "-"});
            const bool responds = judged.findings.front().kind == FindingKind::kCheckFailed;
            notes += name + (responds ? ": its health is unknown: " : ": no broker answers: ") +
                     state.error().to_string() + "\n";
            continue;
        }
        const ClusterCounts counts = counts_of_cluster(*state, CountedTopics::kOfUsers);
        table.row(
            {name,
             std::string(name_of(health.verdict)),
             count_text(counts.live_brokers) + " of " + count_text(counts.brokers),
             count_text(counts.topics),
             count_text(counts.partitions)}
        );
        for (const HealthFinding& one : health.findings)
            notes += name + ": " + one.what + (one.next.empty() ? "" : "; " + one.next) + "\n";
    }
    return table.text() + (layout == StatusLayout::kBrief ? rest : notes);
}

std::string pair_table_text(const std::vector<PairStatus>& pairs, StatusLayout layout) {
    if (layout == StatusLayout::kBrief) return pair_summary_text(pairs);
    if (layout == StatusLayout::kVerbose) return pair_status_text(pairs);
    Table table({"PAIR", "PRIMARY", "STANDBY", "FAILOVER"});
    std::string notes;
    for (const PairStatus& one : pairs) {
        std::string primary = one.primary.empty() ? "-" : one.primary;
        std::string standby = one.standby.empty() ? "-" : one.standby;
        if (!one.far_primary.empty())
            standby = std::exchange(primary, one.far_primary) + "," + standby;
        table.row({one.pair, primary, standby, std::string(pair_failover_text(one))});
        for (const std::string& problem : one.problems) notes += one.pair + ": " + problem + "\n";
        for (const std::string& risk : one.risks) notes += one.pair + ": " + risk + "\n";
    }
    return table.text() + notes;
}

boost::json::object checked_cluster_json(const CheckedCluster& cluster) {
    const auto& [name, state, health, judged] = cluster;
    if (!state)
        return {
            {"cluster", name},
            {"verdict", name_of(ClusterVerdict::kUnavailable)},
            {"error", state.error().to_string()}
        };
    const ClusterCounts counts = counts_of_cluster(*state, CountedTopics::kAll);
    boost::json::object row = health_json(name, *state, health).as_object();
    row["counts"] = boost::json::object{
        {"live_brokers", counts.live_brokers},
        {"brokers", counts.brokers},
        {"topics", counts.topics},
        {"partitions", counts.partitions}
    };
    return row;
}

boost::json::object pair_summary_json(const PairStatus& pair) {
    const auto or_null = [](const std::string& name) {
        return name.empty() ? boost::json::value() : boost::json::value(name);
    };
    return {
        {"pair", pair.pair},
        {"primary", or_null(pair.primary)},
        {"standby", or_null(pair.standby)},
        {"ready", pair.is_ready()},
        {"problems", boost::json::array(pair.problems.begin(), pair.problems.end())},
        {"protected", pair.is_protected()},
        {"answer", status_answer_json(answer_for_pair(pair))},
        {"findings", status_findings_json(findings_of(pair))},
        {"risks", boost::json::array(pair.risks.begin(), pair.risks.end())}
    };
}

}  // namespace

std::string status_tables_text(
    const Topology& topology, const DeploymentStatus& status, StatusLayout layout
) {
    std::string text = cluster_table_text(status.clusters, layout);
    if (!status.remote_sites.empty())
        text += count_text(std::ssize(status.remote_sites)) +
                " site(s) are behind NAT or offline; their links show their status\n";
    if (!status.pairs.empty()) text += "\n" + pair_table_text(status.pairs, layout);
    for (const std::string& name : status.removed_pairs)
        text += "\n" + removed_pair_text(name) +
                "; run: " + SuggestedCommand{"topology apply"}.text() + "\n";
    // The row of a pair that is not ready says what is wrong with its links.
    std::vector<LinkStatus> links = status.links;
    std::erase_if(links, [&](const LinkStatus& one) {
        const Link* const link = topology.find_link(one.link);
        if (layout == StatusLayout::kScript || link == nullptr) return false;
        const auto pair = std::ranges::find(status.pairs, link->pair, &PairStatus::pair);
        if (pair == status.pairs.end()) return false;
        // A pair without a primary has judged neither of its links.
        if (layout == StatusLayout::kVerbose && !pair->link) return false;
        // In a ready pair, the link into the primary stays promoted while its reverse link works.
        if (layout == StatusLayout::kBrief && one.verdict == LinkHealth::kPromoted) return true;
        return one.verdict == LinkHealth::kOk || !pair->is_ready();
    });
    if (links.empty()) return text;
    const std::string rest = shorten_fleet<LinkStatus>(links, layout, [](const auto& one) {
        return one.verdict == LinkHealth::kOk;
    });
    return text + "\n" + links_text(std::move(links), status.answer, layout) + rest;
}

boost::json::object status_tables_json(const DeploymentStatus& status) {
    boost::json::array clusters;
    for (const CheckedCluster& one : status.clusters) clusters.push_back(checked_cluster_json(one));
    boost::json::array pairs;
    for (const PairStatus& one : status.pairs) pairs.push_back(pair_summary_json(one));
    boost::json::array warnings;
    if (!status.unfinished.empty()) warnings.emplace_back(status.unfinished);
    return {
        {"warnings", std::move(warnings)},
        {"ok", status.is_ok()},
        {"clusters", std::move(clusters)},
        {"pairs", std::move(pairs)},
        {"removed_pairs",
         boost::json::array(status.removed_pairs.begin(), status.removed_pairs.end())},
        {"remote_sites", boost::json::array(status.remote_sites.begin(), status.remote_sites.end())
        },
        {"links", link_status_json(status.links).at("links")}
    };
}

std::string links_text(
    std::vector<LinkStatus> links, const TopologyAnswer& answer, StatusLayout layout
) {
    if (layout != StatusLayout::kBrief) return link_status_text(links);
    std::set<std::string> said;
    for (const NamedCause& one : answer.causes)
        if (one.cause.finding.kind == FindingKind::kOtherWarning)
            said.insert(one.cause.finding.text);
    for (LinkStatus& link : links) {
        // The answer has this warning once for all links into a topic.
        for (const StatusFinding& one : link.findings)
            if (one.kind == FindingKind::kSplitKeys) said.insert(one.text);
        std::erase_if(link.warnings, [&said](const std::string& text) {
            return said.contains(text);
        });
        std::erase_if(link.findings, [&said](const StatusFinding& one) {
            return said.contains(one.text);
        });
    }
    return link_table_text(links);
}

}  // namespace sealane::topology
