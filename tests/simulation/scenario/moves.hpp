#pragma once
// The scenario of two clusters that take turns, as an operator moves clients between them with the
// real commands: switchovers, failovers, ways home, and a standby that is given up. A third cluster
// aggregates whichever is written. Faults strike brokers, mirrors and the tool. In the end both
// hold the same, nothing that was acknowledged is gone, and the aggregate has each record once.

#include "tests/simulation/scenario/moves_plan.hpp"
#include "tests/simulation/scenario/scenario_result.hpp"

namespace sealane::simulation {

[[nodiscard]] ScenarioResult run_moves(
    std::uint64_t seed, OnIsolation policy, ScenarioOptions options
);

}  // namespace sealane::simulation
