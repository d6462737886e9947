#include "topology/status/deployment_status.hpp"

#include "topology/cluster/cluster_findings.hpp"
#include "topology/judge/failed_requests.hpp"
#include "topology/judge/standing.hpp"
#include "topology/model/remote_sites.hpp"

#include <algorithm>

namespace sealane::topology {
namespace {

FindingKind why_unread(const Error* silence) {
    if (silence == nullptr) return FindingKind::kCheckFailed;
    return refuses_operator(*silence) ? FindingKind::kClusterRefuses
                                      : FindingKind::kClusterUnreachable;
}

// Such a site is not expected to respond, so only its links show how it stands.
bool is_silent_remote_site(
    const Topology& topology, const std::string& name, const ClusterStatus& cluster
) {
    return cluster.is_down() && is_remote_site(topology, name);
}

std::set<std::string> removed_pairs_in(const DeploymentNotes& notes) {
    std::set<std::string> names;
    for (const auto& [cluster, pairs] : notes.removed_pairs)
        if (pairs) names.insert(pairs->begin(), pairs->end());
    return names;
}

// Empty unless a cluster has the mark of an unfinished deployment.
std::string unfinished_warning_in(const DeploymentNotes& notes) {
    std::string warning;
    for (const auto& [cluster, text] : notes.unfinished)
        if (text && !text->empty()) warning = *text;
    return warning;
}

// What an interrupted `topology apply` has left in the clusters.
void judge_deployment_marks(const DeploymentNotes& notes, StatusFacts& facts) {
    const auto add_unchecked = [&facts](const auto& marks, const std::string& question) {
        for (const auto& [cluster, mark] : marks)
            if (!mark && !rules_out_check(mark.error()))
                facts.further[cluster].push_back(unchecked_warning(question, mark.error()));
    };
    add_unchecked(notes.removed_pairs, "it still has a removed pair");
    add_unchecked(notes.unfinished, "the last deployment has finished");
    facts.removed_pairs = removed_pairs_in(notes);
    if (const std::string warning = unfinished_warning_in(notes); !warning.empty())
        facts.further["topology"].push_back(
            {FindingKind::kOtherWarning, "", warning, SuggestedCommand{"topology plan"}}
        );
}

}  // namespace

CheckedCluster check_cluster(
    const std::string& name,
    Result<ClusterState> state,
    const Error* silence,
    const CommandFlags& access,
    const CommandFlags& place
) {
    CheckedCluster cluster{name, std::move(state)};
    if (!cluster.state) {
        cluster.judged =
            unread_cluster(name, why_unread(silence), cluster.state.error().to_string());
        return cluster;
    }
    CommandFlags flags = access;
    flags.insert(flags.end(), place.begin(), place.end());
    cluster.state->access = flags_text(flags);
    cluster.health = judge_health(*cluster.state);
    cluster.judged = judge_cluster(name, cluster.health, access);
    cluster.judged.topics = topic_names_of(*cluster.state);
    return cluster;
}

TopologyAnswer answer_for_deployment(
    const Topology& topology, StatusFacts facts, const DeploymentNotes& notes
) {
    std::erase_if(facts.clusters, [&topology](const auto& one) {
        return is_silent_remote_site(topology, one.first, one.second);
    });
    for (const auto& [name, completeness] : notes.completeness)
        if (facts.links.contains(name))
            facts.further[name] = judge_completeness(*facts.links.at(name), completeness);
    for (const auto& [link, salvage] : notes.salvage)
        facts.further[link] = judge_salvage(link, salvage);
    judge_deployment_marks(notes, facts);
    return judge_topology(topology, facts);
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
    for (const LinkStatus& link : status.links) facts.links[link.link] = &link;
    for (const Cluster& listed : topology.clusters) {
        const std::string& name = listed.name.value;
        if (!survey.scope.clusters.contains(name)) continue;
        Result<ClusterState> state = fail(ErrorCode::kNotFound, "the survey lacks this cluster");
        if (survey.clusters.contains(name)) state = survey.clusters.at(name);
        CheckedCluster cluster = check_cluster(
            name, std::move(state), survey.replication.silence(name), {{"cluster", name}}, place
        );
        facts.clusters[name] = cluster.judged;
        if (is_silent_remote_site(topology, name, cluster.judged)) {
            status.remote_sites.push_back(name);
        } else {
            status.clusters.push_back(std::move(cluster));
        }
    }
    status.removed_pairs = removed_pairs_in(survey);
    status.unfinished = unfinished_warning_in(survey);
    status.answer = answer_for_deployment(topology, std::move(facts), survey);
    return status;
}

DeploymentStatus judge_single_cluster(
    const std::string& name, ClusterState state, const CommandFlags& access
) {
    DeploymentStatus status;
    status.clusters.push_back(check_cluster(name, std::move(state), nullptr, access));
    Topology topology;
    topology.clusters.emplace_back().name.value = name;
    StatusFacts facts;
    facts.has_topology = false;
    facts.clusters[name] = status.clusters.front().judged;
    status.answer = answer_for_deployment(topology, std::move(facts), {});
    return status;
}

bool are_protected(const std::vector<PairStatus>& pairs) {
    return std::ranges::all_of(pairs, [](const PairStatus& one) {
        return one.is_ready() && one.is_protected();
    });
}

}  // namespace sealane::topology
