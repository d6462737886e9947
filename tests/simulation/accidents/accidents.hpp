#pragma once
// The accidents scenario: while retention, compaction and expiry run, accidents happen to disks,
// data directories and the network. After each one, every replica is checked against the ledger.

#include "tests/simulation/accidents/accident_plan.hpp"

namespace sealane::simulation {

[[nodiscard]] ScenarioResult run_accidents(std::uint64_t seed, const ScenarioOptions& options);

}  // namespace sealane::simulation
