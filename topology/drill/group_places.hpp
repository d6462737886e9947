#pragma once
// Where the consumer groups of a link's topics stand at its two clusters.

#include "common/client/cluster_client.hpp"
#include "topology/drill/readiness.hpp"

namespace sealane::topology {

// Leaves out a pair's groups unless the standby is its far standby: near clusters replicate the
// groups' log like a topic, so the link's lag covers them. A far standby keeps the offsets under
// the name that clients use, until its coordinator has served the group.
[[nodiscard]] runtime::Task<Result<std::map<std::string, std::string>>> ids_at_standby(
    client::ClusterClient& standby,
    const Link& link,
    std::vector<std::string> groups,
    Instant deadline
);

[[nodiscard]] runtime::Task<Result<GroupsSeen>> compare_groups(
    client::ClusterClient& primary,
    client::ClusterClient& standby,
    const Link& link,
    Instant deadline
);

}  // namespace sealane::topology
