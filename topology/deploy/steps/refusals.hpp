#pragma once
// The refusals of the planner that do not depend on the order of its steps.

#include "topology/deploy/steps/situation.hpp"

namespace sealane::topology {

// Each is a sentence with its remedy.
[[nodiscard]] std::vector<std::string> refusals_of(const Situation& situation);

}  // namespace sealane::topology
