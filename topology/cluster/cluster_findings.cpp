#include "topology/cluster/cluster_findings.hpp"

namespace sealane::topology {
namespace {

// A newer broker may report a condition that the catalogue lacks.
FindingKind kind_in_catalogue(const HealthFinding& finding) {
    if (const CatalogueRow* const row = find_catalogue_row(finding.kind)) return row->kind;
    return FindingKind::kClusterUnhealthy;
}

}  // namespace

ClusterStatus judge_cluster(
    const std::string& name, const ClusterHealth& health, const CommandFlags& access
) {
    using enum FindingKind;
    ClusterStatus status;
    for (const HealthFinding& one : health.findings) {
        StatusFinding finding{kind_in_catalogue(one), name, one.what};
        if (!one.next.empty() && !finding.row().advice.empty()) finding.text += "; " + one.next;
        // The commands in the text are for a broker that is lost for good.
        if (std::set{kBrokerDown, kQuorum, kLeaderless, kUnderMinIsr, kUnderReplicated}.contains(
                finding.kind
            ))
            finding.remedy = SuggestedCommand{"cluster brokers", {}, access};
        // A broker with a bad disk refuses nothing while it leads none of those partitions.
        if (one.severity == ClusterVerdict::kUnavailable)
            status.writes = std::max(status.writes, finding.row().writes);
        status.findings.push_back(std::move(finding));
    }
    return status;
}

ClusterStatus unread_cluster(const std::string& name, FindingKind kind, const std::string& error) {
    const char* const what = kind == FindingKind::kClusterUnreachable ? "no broker answers: "
                                                                      : "its health is unknown: ";
    return {{{kind, name, what + error}}, Writes::kUnknown};
}

std::set<std::string> topic_names_of(const ClusterState& state) {
    std::set<std::string> names;
    for (const ClusterPartition& partition : state.partitions) names.insert(partition.id.topic);
    return names;
}

}  // namespace sealane::topology
