#pragma once
// Gives a cluster the drills that ended while it was down, so that their reports outlive the loss
// of the other site.

#include "topology/links/cluster_pool.hpp"

namespace sealane::topology {

// Copies in both directions, and only the drills between the link's two clusters.
[[nodiscard]] runtime::Task<Status> share_drill_history(ClusterPool& pool, const Link& link);

}  // namespace sealane::topology
