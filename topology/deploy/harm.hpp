#pragma once
// The harm that a deployment would do, in numbers and names. A plan begins with it.

#include "topology/deploy/access/access_changes.hpp"
#include "topology/deploy/clusters/cluster_contents.hpp"
#include "topology/deploy/revisions/applied_topology.hpp"

namespace sealane::topology {

// The records that new topic settings would delete.
[[nodiscard]] runtime::Task<std::vector<std::string>> find_expiring_records(
    runtime::World& world, const Topology& topology, const std::vector<PlannedContents>& contents
);
// The clients that are connected now, and would lose access.
[[nodiscard]] runtime::Task<std::vector<std::string>> find_refused_clients(
    runtime::World& world, const Topology& topology, const AccessLosses& losses
);
// What the pairs and links that stay in the file would no longer protect. `dropped_topics`
// has the existing topics that each pair would lose.
[[nodiscard]] std::vector<std::string> ending_protection(
    const AppliedTopology& before,
    const Topology& topology,
    const std::map<std::string, std::set<std::string>>& dropped_topics
);

}  // namespace sealane::topology
