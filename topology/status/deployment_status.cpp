#include "topology/status/deployment_status.hpp"

#include "topology/cluster/cluster_findings.hpp"
#include "topology/judge/failed_requests.hpp"
#include "topology/judge/standing.hpp"
#include "topology/model/remote_sites.hpp"

#include <algorithm>

namespace sealane::topology {
namespace {

FindingKind why_unread(const Survey& survey, const std::string& cluster) {
    if (survey.refusal(cluster) != nullptr) return FindingKind::kClusterRefuses;
    return survey.silence(cluster) != nullptr ? FindingKind::kClusterUnreachable
                                              : FindingKind::kCheckFailed;
}

// Returns nothing for a remote site that does not respond.
std::optional<ClusterStatus> judge_surveyed_cluster(
    const Topology& topology, const Survey& survey, CommandFlags place, CheckedCluster& cluster
) {
    if (!cluster.state) {
        const FindingKind kind = why_unread(survey, cluster.name);
        if (kind == FindingKind::kClusterUnreachable && is_remote_site(topology, cluster.name))
            return std::nullopt;
        return unread_cluster(cluster.name, kind, cluster.state.error().to_string());
    }
    place.insert(place.begin(), {"cluster", cluster.name});
    cluster.state->access = flags_text(place);
    cluster.health = judge_health(*cluster.state);
    ClusterStatus judged = judge_cluster(cluster.name, cluster.health, {place.front()});
    judged.topics = topic_names_of(*cluster.state);
    return judged;
}

// What an interrupted `topology apply` has left in the clusters.
void judge_deployment_marks(
    const DeploymentSurvey& survey, StatusFacts& facts, DeploymentStatus& status
) {
    for (const auto& [cluster, pairs] : survey.removed_pairs) {
        if (pairs) facts.removed_pairs.insert(pairs->begin(), pairs->end());
        if (!pairs && !rules_out_check(pairs.error()))
            facts.further[cluster].push_back(
                unchecked_warning("it still has a removed pair", pairs.error())
            );
    }
    status.removed_pairs = facts.removed_pairs;
    status.unfinished = judge_unfinished_deployment(survey.unfinished, facts.further);
}

}  // namespace

std::string judge_unfinished_deployment(
    const std::map<std::string, Result<std::string>>& marks,
    std::map<std::string, StatusFindings>& findings
) {
    std::string warning;
    for (const auto& [cluster, text] : marks) {
        if (text && !text->empty()) warning = *text;
        if (!text && !rules_out_check(text.error()))
            findings[cluster].push_back(
                unchecked_warning("the last deployment has finished", text.error())
            );
    }
    if (!warning.empty())
        findings["topology"].push_back(
            {FindingKind::kOtherWarning, "", warning, SuggestedCommand{"topology plan"}}
        );
    return warning;
}

bool DeploymentStatus::is_ok() const {
    return std::ranges::all_of(clusters, &CheckedCluster::is_healthy) && are_protected(pairs) &&
           are_healthy(links) && removed_pairs.empty();
}

DeploymentStatus judge_deployment(
    const Topology& topology, const DeploymentSurvey& survey, const CommandFlags& place
) {
    StatusOverview overview = judge_survey(topology, survey.replication);
    DeploymentStatus status;
    StatusFacts facts;
    status.pairs = std::move(overview.pairs);
    status.links = std::move(overview.links);
    std::erase_if(status.links, [&survey](const LinkStatus& one) {
        return !survey.scope.links.contains(one.link);
    });
    facts.is_whole = survey.scope.is_whole;
    facts.primaries = std::move(overview.primaries);
    for (const PairStatus& pair : status.pairs) facts.pairs[pair.pair] = &pair;
    for (const LinkStatus& link : status.links) {
        facts.links[link.link] = &link;
        if (survey.completeness.contains(link.link))
            facts.further[link.link] = judge_completeness(link, survey.completeness.at(link.link));
    }
    for (const auto& [link, salvage] : survey.salvage)
        facts.further[link] = judge_salvage(link, salvage);
    judge_deployment_marks(survey, facts, status);
    for (const Cluster& listed : topology.clusters) {
        const std::string& name = listed.name.value;
        if (!survey.scope.clusters.contains(name)) continue;
        CheckedCluster cluster{name, fail(ErrorCode::kNotFound, "the survey lacks this cluster")};
        if (survey.clusters.contains(name)) cluster.state = survey.clusters.at(name);
        if (auto judged = judge_surveyed_cluster(topology, survey.replication, place, cluster)) {
            facts.clusters[name] = *std::move(judged);
            status.clusters.push_back(std::move(cluster));
        } else {
            status.remote_sites.push_back(name);
        }
    }
    status.answer = judge_topology(topology, facts);
    return status;
}

DeploymentStatus judge_single_cluster(
    const std::string& name, ClusterState state, const CommandFlags& access
) {
    DeploymentStatus status;
    state.access = flags_text(access);
    status.clusters.push_back({name, state, judge_health(state)});
    Topology topology;
    topology.clusters.emplace_back().name.value = name;
    StatusFacts facts;
    facts.has_topology = false;
    facts.clusters[name] = judge_cluster(name, status.clusters.front().health, access);
    status.answer = judge_topology(topology, facts);
    return status;
}

bool are_protected(const std::vector<PairStatus>& pairs) {
    return std::ranges::all_of(pairs, [](const PairStatus& one) {
        return one.is_ready() && one.is_protected();
    });
}

}  // namespace sealane::topology
