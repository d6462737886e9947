#pragma once
// The scenario in which people keep working while an operator switches over, fails over, rejoins,
// rehearses and drills. After each round comes a quiet moment: all clusters must hold what the
// reference model says, and a failover must work in either direction.

#include "tests/simulation/scenario/scenario_result.hpp"

namespace sealane::simulation {

[[nodiscard]] ScenarioResult run_operations(std::uint64_t seed, const ScenarioOptions& options);
[[nodiscard]] std::vector<std::string> describe_operations(
    std::uint64_t seed, const ScenarioOptions& options
);

}  // namespace sealane::simulation
