#pragma once
// Two clusters that both start with empty disks form a new pair. If one of them then gets its disks
// back, each holds data that the other never had, and only an operator can choose.

#include "topology/links/cluster_pool.hpp"

#include <string>
#include <vector>

namespace sealane::topology {

// How to keep each of the histories. Empty if the clusters share one, or if either is known to be
// silent. `link` leads from the primary to the standby.
[[nodiscard]] runtime::Task<Result<std::vector<std::string>>> two_histories_advice(
    ClusterPool& pool, const Link& link, Instant deadline
);

}  // namespace sealane::topology
