#pragma once
// Differences between the two clusters that a rejoin's plan names, because the operator may want to
// act on them first: settings that the old primary loses, and groups that only it has.

#include "topology/links/cluster_pool.hpp"

#include <set>
#include <string>
#include <vector>

namespace sealane::topology {

// One line for each difference in `topics`, which both clusters of the reverse link have.
[[nodiscard]] runtime::Task<Result<std::vector<std::string>>> rejoin_differences(
    ClusterPool& pool,
    const Link& link,
    const Link& reverse,
    std::set<std::string> topics,
    Instant deadline
);

}  // namespace sealane::topology
