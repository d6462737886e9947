#pragma once
// What is left of drills: reports in files, and what the clusters keep.

#include "topology/cli/command.hpp"
#include "topology/drill/drill_state.hpp"

namespace sealane::topology {

[[nodiscard]] std::vector<CommandSpec> evidence_commands();  // drill abort, list, show

}  // namespace sealane::topology
