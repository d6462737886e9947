#pragma once
// The result of a status, from which each status command selects. Pure.

#include "topology/cluster/cluster_health.hpp"
#include "topology/judge/topology_answer.hpp"
#include "topology/status/deployment_survey.hpp"

namespace sealane::topology {

struct CheckedCluster {
    std::string name;
    Result<ClusterState> state;
    ClusterHealth health = {};
    ClusterStatus judged = {};

    [[nodiscard]] bool is_healthy() const { return state && health.healthy(); }
};

// `silence` is why the cluster has not responded, or null. A suggested command reaches the cluster
// by the flags `access`, and finds the topology by `place`.
[[nodiscard]] CheckedCluster check_cluster(
    const std::string& name,
    Result<ClusterState> state,
    const Error* silence,
    const CommandFlags& access,
    const CommandFlags& place = {}
);

// The one judge of the status, the console and the rehearsal. `facts` has the checked clusters,
// links and pairs, which the console refreshes one by one. The rest follows from `notes`.
[[nodiscard]] TopologyAnswer answer_for_deployment(
    const Topology& topology, StatusFacts facts, const DeploymentNotes& notes
);

struct DeploymentStatus {
    TopologyAnswer answer;
    std::vector<CheckedCluster> clusters;
    std::vector<std::string> remote_sites;  // they do not respond, and need not
    std::vector<PairStatus> pairs;
    std::vector<LinkStatus> links;
    std::set<std::string> removed_pairs;
    std::string unfinished;

    // Decides the exit code, which warnings do not change.
    [[nodiscard]] bool is_ok() const;
};

// `place` are the flags by which a suggested command finds the topology.
[[nodiscard]] DeploymentStatus judge_deployment(
    const Topology& topology, const DeploymentSurvey& survey, const CommandFlags& place = {}
);
// For a cluster that is reached by the flags `access`, without a topology.
[[nodiscard]] DeploymentStatus judge_single_cluster(
    const std::string& name, ClusterState state, const CommandFlags& access
);

[[nodiscard]] bool are_protected(const std::vector<PairStatus>& pairs);

}  // namespace sealane::topology
