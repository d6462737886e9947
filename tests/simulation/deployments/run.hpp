#pragma once
// The scenario `deployments`: a drawn topology file lives through the events of its plan.

#include "tests/simulation/deployments/plan.hpp"
#include "tests/simulation/scenario/scenario_result.hpp"

namespace sealane::simulation::deployments {

// The seed decides the timing. The run ends with the first event that breaks a promise, and the
// result's plan has only the events up to that one.
[[nodiscard]] ScenarioResult run_plan(
    const Plan& plan, std::uint64_t seed, const ScenarioOptions& options
);

}  // namespace sealane::simulation::deployments
