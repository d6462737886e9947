#pragma once
// Which cluster of a pair is the primary, whether the pair's clients would follow a failover, and
// what a loss of the primary would cost.

#include "common/failover/rejoin_plan.hpp"
#include "topology/judge/pair_findings.hpp"
#include "topology/links/link_status.hpp"

namespace sealane::topology {

// Never fails: what cannot be reached is among the problems.
[[nodiscard]] runtime::Task<PairStatus> pair_status(
    ClusterPool& pool, const Pair& pair, Instant deadline
);

// Calls both clusters first, so that `pool` knows afterwards which of them is silent.
[[nodiscard]] runtime::Task<PairDirection> pair_direction(
    ClusterPool& pool, const Pair& pair, Instant deadline
);

}  // namespace sealane::topology
