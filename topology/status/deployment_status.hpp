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

    [[nodiscard]] bool is_healthy() const { return state && health.healthy(); }
};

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

// Adds the findings for the marks that read_unfinished_deployment() has returned, by cluster.
// Returns the warning, which is empty unless a cluster has the mark.
std::string judge_unfinished_deployment(
    const std::map<std::string, Result<std::string>>& marks,
    std::map<std::string, StatusFindings>& findings
);

[[nodiscard]] bool are_protected(const std::vector<PairStatus>& pairs);

}  // namespace sealane::topology
