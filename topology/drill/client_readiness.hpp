#pragma once
// Which of the clients at a link's source would not follow a change of the primary, and why.

#include "topology/cluster/connected_clients.hpp"
#include "topology/drill/drill_state.hpp"
#include "topology/links/cluster_pool.hpp"

namespace sealane::topology {

// Whether the client is on the listener of the link's pair, or may use the link's topics elsewhere.
[[nodiscard]] bool is_client_of(const Link& link, const SeenClient& client);

// Returns nothing unless the client's certificate has expired, or will soon.
[[nodiscard]] std::optional<ReadinessCheck> judge_client_certificate(
    const SeenClient& client, WallTime now
);

// Returns one check for each obstacle, the worst first, or a single one that is OK. `pair` is null
// for a plain replica link, whose clients the operator expects to redirect.
[[nodiscard]] std::vector<ReadinessCheck> judge_clients(
    const Link& link, const Pair* pair, const ClusterClients& seen, WallTime now
);

// Returns the applications that use the link's topics on an ordinary listener of its target now.
[[nodiscard]] runtime::Task<ClusterClients> read_standby_clients(
    ClusterPool& pool, const Link& link
);
// Returns a warning for each of them that writes.
[[nodiscard]] std::vector<ReadinessCheck> judge_standby_clients(
    const Link& link, const ClusterClients& seen
);

struct LinkClients {
    ClusterClients at_source;
    ClusterClients at_standby;  // only for a pair
    WallTime at;
};
// Waits at most 3 s for each cluster.
[[nodiscard]] runtime::Task<LinkClients> read_link_clients(ClusterPool& pool, const Link& link);
[[nodiscard]] std::vector<ReadinessCheck> judge_link_clients(
    const Topology& topology, const Link& link, const LinkClients& seen
);

}  // namespace sealane::topology
