#pragma once
// Reads the defaults and limits of every broker of a pair.

#include "topology/judge/pair_findings.hpp"
#include "topology/links/cluster_pool.hpp"

namespace sealane::topology {

// Adds a finding for each difference between the primary and the standby, if both respond.
[[nodiscard]] runtime::Task<void> compare_pair_settings(
    ClusterPool& pool, PairStatus& status, Instant deadline
);

}  // namespace sealane::topology
