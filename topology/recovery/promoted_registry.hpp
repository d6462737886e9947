#pragma once
// The last step of a switchover or failover with `schemas: import`: can applications use the new
// primary's schema registry?

#include "topology/links/cluster_pool.hpp"

namespace sealane::topology {

// Waits until the mirror has set the registry of the link's target to READWRITE, and then looks up
// the IDs in the newest records. Each step gets `timeout`. Returns a line for each problem, and an
// empty text if there is none.
[[nodiscard]] runtime::Task<std::string> check_promoted_registry(
    ClusterPool& pool, const Link& link, Duration timeout, std::function<bool()> interrupted
);

}  // namespace sealane::topology
