#pragma once
// A cluster's health as findings of the status catalogue.

#include "topology/cluster/cluster_health.hpp"
#include "topology/judge/status_facts.hpp"

namespace sealane::topology {

// `access` are the flags by which a suggested command reaches the cluster.
[[nodiscard]] ClusterStatus judge_cluster(
    const std::string& name, const ClusterHealth& health, const CommandFlags& access
);

// `kind` says whether the cluster is silent, refuses the operator, or has failed a request.
[[nodiscard]] ClusterStatus unread_cluster(
    const std::string& name, FindingKind kind, const std::string& error
);

[[nodiscard]] std::set<std::string> topic_names_of(const ClusterState& state);

}  // namespace sealane::topology
