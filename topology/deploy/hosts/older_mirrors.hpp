#pragma once
// A running mirror ignores a file that it cannot read, and then fails at its next start. So a plan
// asks the program on each host whether it knows the keys of its next file.

#include "topology/deploy/hosts/host_plan.hpp"

namespace sealane::topology {

// Returns a refusal for each mirror that does not. A host that fails to respond is left to the
// step that changes it.
[[nodiscard]] runtime::Task<std::vector<std::string>> find_older_mirrors(
    OperationContext context, const Topology& topology, const std::vector<PlannedProcess>& all
);

}  // namespace sealane::topology
