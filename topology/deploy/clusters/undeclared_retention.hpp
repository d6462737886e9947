#pragma once
// Finds the settings of declared topics that delete records, and that the file does not name.

#include "topology/deploy/clusters/cluster_contents.hpp"

namespace sealane::topology {

// Returns a sentence for each such setting.
[[nodiscard]] runtime::Task<Result<std::vector<std::string>>> find_undeclared_retention(
    runtime::World& world, const Topology& topology, const PlannedContents& contents
);

}  // namespace sealane::topology
