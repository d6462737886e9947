#include "topology/judge/topology_answers.hpp"

namespace sealane::topology {

StatusAnswer answer_for_cluster(const std::string& name, ClusterService service, bool has_links) {
    const bool responds = service != ClusterService::kUnreachable;
    StatusFindings findings;
    if (!responds) {
        findings.push_back({FindingKind::kClusterUnreachable, name});
    } else if (service != ClusterService::kHealthy) {
        findings.push_back(
            {FindingKind::kClusterUnhealthy,
             name,
             "",
             SuggestedCommand{"cluster health", {}, {{"cluster", name}}}}
        );
    }
    StatusAnswer answer = answer_for_findings(name, findings);
    answer.causes.clear();  // the cluster's health gives them
    // A pair knows in which order its clusters must start.
    if (has_links && !responds) answer.next.urgency = kNeedsNoAction - 1;
    if (has_links) return answer;
    answer.primary = name;
    answer.writes = responds ? Writes::kYes : Writes::kUnknown;
    answer.writes_text = name + (responds ? " accepts writes" : " could not be asked");
    return answer;
}

void add_cluster_answer(
    const std::string& name,
    ClusterService service,
    bool has_links,
    std::vector<StatusAnswer>& answers
) {
    answers.push_back(answer_for_cluster(name, service, has_links));
    if (service != ClusterService::kRefusesWrites) return;
    for (StatusAnswer& answer : answers) {
        if (answer.primary != name || answer.writes >= Writes::kPartly) continue;
        answer.writes = Writes::kPartly;
        answer.writes_text = "partitions at " + name + " may refuse writes";
    }
}

std::set<std::string> clusters_with_links(const Topology& topology) {
    std::set<std::string> names;
    for (const Link& link : topology.links) {
        names.insert({link.from.value, link.to.value});
        if (link.witness) names.insert(link.witness->value);
    }
    return names;
}

bool is_between_waves(const LinkStatus& link, const LinkStatus& reverse) {
    return link.has_kafka && (!link.drilled.empty() || !reverse.drilled.empty()) &&
           link.target_follows() && reverse.target_follows();
}

std::optional<StatusAnswer> answer_between_waves(const LinkStatus& link) {
    if (link.rests && link.runs()) return std::nullopt;
    return answer_for_link(link, nullptr, link.from);
}

std::optional<StatusAnswer> answer_for_idle_link(const LinkStatus& link, const PairStatus& pair) {
    if (link.runs() || link.verdict == LinkHealth::kPromoted || !pair.is_ready())
        return std::nullopt;
    return answer_for_findings(link.link, link.findings);
}

StatusAnswer answer_for_removed_pair(const std::string& name) {
    StatusAnswer answer = answer_for_findings(
        name, {{FindingKind::kPairRemoved, name, "", SuggestedCommand{"topology apply"}}}
    );
    answer.writes = Writes::kUnknown;
    answer.writes_text = "a removed pair may hold back writes";
    return answer;
}

NextStep most_urgent_step(const std::vector<StatusAnswer>& answers) {
    NextStep next;
    for (const StatusAnswer& one : answers)
        if (one.next.urgency < next.urgency) next = one.next;
    return next;
}

}  // namespace sealane::topology
