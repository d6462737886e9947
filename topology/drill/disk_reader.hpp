#pragma once
// Reads how full the standby's disks are, what they still have to receive, and how fast they fill.

#include "topology/drill/drill_state.hpp"
#include "topology/links/cluster_pool.hpp"

namespace sealane::topology {

[[nodiscard]] runtime::Task<ReadinessCheck> check_standby_disks(
    ClusterPool& pool, const Link& link, Instant deadline
);

}  // namespace sealane::topology
