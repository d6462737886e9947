#pragma once
// Watches what the verdicts of links do not show: their salvage, their completeness, and an
// unfinished deployment.

#include "topology/console/console_state.hpp"

namespace sealane::topology {

// Both run until the console stops.
[[nodiscard]] runtime::Task<void> watch_deployment_notes(ConsoleState& state);
// Sets "complete_until_ms" for the last tier of each aggregate.
[[nodiscard]] runtime::Task<void> watch_last_tiers(ConsoleState& state);

}  // namespace sealane::topology
