#pragma once
// Trying something out without changing a run. A simulation is one thread and holds all of its
// state in memory, so a forked process has an exact copy of every cluster.

#include "tests/checker/violation.hpp"

#include <functional>
#include <vector>

namespace sealane::simulation {

// Runs `trial` in a child process and returns its violations, or `crashed` if the child dies.
[[nodiscard]] std::vector<checker::Violation> run_forked(
    const std::function<std::vector<checker::Violation>()>& trial
);

}  // namespace sealane::simulation
