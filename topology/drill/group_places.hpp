#pragma once
// Where the consumer groups of a link's topics stand at its two clusters.

#include "common/client/cluster_client.hpp"
#include "topology/drill/readiness.hpp"

namespace sealane::topology {

[[nodiscard]] runtime::Task<Result<GroupsSeen>> compare_groups(
    client::ClusterClient& primary,
    client::ClusterClient& standby,
    const Link& link,
    Instant deadline
);

}  // namespace sealane::topology
