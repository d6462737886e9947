#pragma once
// A mark in the clusters' metadata that says that a deployment has begun and has not finished. The
// status reads it, because it has no access to the hosts. A deployment never depends on it, so
// clusters that are down or too old are left out.

#include "common/client/cluster_client.hpp"
#include "topology/model/topology.hpp"

#include <functional>
#include <set>

namespace sealane::topology {

struct UnfinishedMark {
    std::string revision = {};  // "revision 3"; empty if there is no mark
    // The clusters that may lack a part of it, or whose mirrors may.
    std::set<std::string> pending = {};
};

// Replaces the mark of each cluster that responds by what `change` returns for it.
[[nodiscard]] runtime::Task<void> change_unfinished_marks(
    runtime::World& world,
    const Topology& topology,
    std::set<std::string> clusters,
    std::function<UnfinishedMark(UnfinishedMark)> change
);
[[nodiscard]] runtime::Task<void> set_unfinished_mark(
    runtime::World& world,
    const Topology& topology,
    std::set<std::string> clusters,
    UnfinishedMark mark
);
[[nodiscard]] runtime::Task<Result<UnfinishedMark>> read_unfinished_mark(
    client::ClusterClient& cluster
);
// The warning, which is empty unless the cluster has the mark.
[[nodiscard]] runtime::Task<Result<std::string>> read_unfinished_deployment(
    client::ClusterClient& cluster
);

}  // namespace sealane::topology
