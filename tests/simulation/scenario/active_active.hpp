#pragma once
// The scenario `active-active`: two clusters with producers, and an aggregate link in each
// direction. Even seeds keep the topic's name, odd seeds prefix it. A group reads at one cluster,
// stops and resumes at the other, under faults and without waiting for the links. It must never
// resume behind a record that it has not read. After healing it must resume exactly at its first
// unread record, and a reset must outlast a restart of both mirrors.

#include "tests/simulation/scenario/scenario_result.hpp"

#include <cstdint>

namespace sealane::simulation {

[[nodiscard]] ScenarioResult run_active_active(std::uint64_t seed, const ScenarioOptions& options);

}  // namespace sealane::simulation
