#pragma once
// For the scenario `regions`: "complete until" is never early, and in the end it advances.

#include "tests/simulation/scenario/regions.hpp"

namespace sealane::simulation::regions {

[[nodiscard]] std::unique_ptr<Check> completeness_check();

}  // namespace sealane::simulation::regions
