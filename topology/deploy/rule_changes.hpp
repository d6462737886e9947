#pragma once
// What a deployment changes about record rules. A record that has crossed cannot be taken back.

#include "topology/deploy/hosts/process_file.hpp"
#include "topology/model/topology.hpp"

#include <set>

namespace sealane::topology {

// The lines for a plan's effects. `deployed` has the files that the mirrors' hosts have now.
[[nodiscard]] std::vector<std::string> record_rule_effects(
    const Topology& topology,
    const std::vector<const ProcessFile*>& deployed,
    const std::set<std::string>& skipped_sites
);

}  // namespace sealane::topology
