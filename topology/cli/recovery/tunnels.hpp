#pragma once
// Lets one command reach a site behind NAT. The mirrors' connection cannot serve for that, because
// only what the crossing allows may pass through it.

#include "topology/base/suggested_command.hpp"
#include "topology/links/cluster_pool.hpp"

namespace sealane::topology {

// Adds the values of --address-map to the clusters' address maps.
[[nodiscard]] Status add_tunnels(Topology& topology, const std::vector<std::string>& entries);

// Fails if the link's source is behind NAT and silent. The error says how to open a tunnel.
[[nodiscard]] runtime::Task<Status> check_source_behind_nat(
    ClusterPool& pool, const Link& link, SuggestedCommand rerun, Instant deadline
);

}  // namespace sealane::topology
