#pragma once
// Plans the rejoin of a pair's standby that follows already, but whose logs differ from the
// primary's. That happens when an operator lets a primary continue from a snapshot, and when the
// standby has deleted records that the primary keeps.

#include "topology/recovery/rejoin.hpp"

namespace sealane::topology {

// Returns no plan unless the link leads from a primary that serves its pair to a standby. Changes
// nothing.
[[nodiscard]] runtime::Task<Result<std::optional<RejoinPlan>>> plan_standby_rejoin(
    ClusterPool& pool, const Link& link, Duration timeout
);

}  // namespace sealane::topology
