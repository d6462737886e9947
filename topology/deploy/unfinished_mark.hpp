#pragma once
// A mark in the clusters' metadata that says that a deployment has begun and has not finished. The
// status reads it, because it has no access to the hosts. A deployment never depends on it, so
// clusters that are down or too old are left out.

#include "common/client/cluster_client.hpp"
#include "topology/model/topology.hpp"

#include <set>

namespace sealane::topology {

// An empty `mark` removes it.
[[nodiscard]] runtime::Task<void> set_unfinished_mark(
    runtime::World& world,
    const Topology& topology,
    std::set<std::string> clusters,
    std::string mark
);
// The warning, which is empty unless the cluster has the mark.
[[nodiscard]] runtime::Task<Result<std::string>> read_unfinished_deployment(
    client::ClusterClient& cluster
);

}  // namespace sealane::topology
