#pragma once
// Tries credentials at listeners and link ports that must refuse them. It reads no records, changes
// nothing and disturbs no running link.

#include "topology/base/operation.hpp"
#include "topology/deploy/isolation/isolation_plan.hpp"
#include "topology/deploy/isolation/isolation_report.hpp"

#include <vector>

namespace sealane::topology {

// Returns one attempt for each credential of each target, in their order. Those for which no time
// is left are kNotTried.
[[nodiscard]] runtime::Task<std::vector<IsolationAttempt>> check_isolation(
    OperationContext context, std::vector<TrialTarget> targets, Instant deadline
);

}  // namespace sealane::topology
