#pragma once
// What is left of drills: reports in files, and what the clusters keep.

#include "topology/cli/command.hpp"
#include "topology/drill/drill_state.hpp"

namespace sealane::topology {

// Whether another process of this host still runs the drill.
[[nodiscard]] bool runs_on_this_host(const DrillResult& drill);

[[nodiscard]] std::vector<CommandSpec> evidence_commands();  // drill abort, list, show

}  // namespace sealane::topology
