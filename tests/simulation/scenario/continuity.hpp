#pragma once
// The scenarios of a pair. Its clients know only the pair's addresses, and keep running while sites
// are lost and return, and while an operator switches over, fails over, rejoins and drills.

#include "tests/simulation/scenario/continuity_plan.hpp"

namespace sealane::simulation {

// The mode of the scenario of that name; nothing for other scenarios.
[[nodiscard]] std::optional<PairMode> pair_mode_of(std::string_view scenario);

[[nodiscard]] ScenarioResult run_continuity(
    std::uint64_t seed, PairMode mode, const ScenarioOptions& options
);

// Runs the simulation up to the moment at which a round's event happens.
using RoundPrelude = std::function<void(TopologySites&)>;
// Runs an explicit plan. The seed decides only the schedule.
[[nodiscard]] ScenarioResult run_continuity_plan(
    std::uint64_t seed, ContinuityPlan plan, RoundPrelude prelude, const ScenarioOptions& options
);

}  // namespace sealane::simulation
