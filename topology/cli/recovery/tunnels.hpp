#pragma once
// Lets one command reach a site behind NAT whose mirror cannot serve a site call.

#include "topology/base/suggested_command.hpp"
#include "topology/links/cluster_pool.hpp"

namespace sealane::topology {

// Adds the values of --address-map to the clusters' address maps.
[[nodiscard]] Status add_tunnels(Topology& topology, const std::vector<std::string>& entries);

// Fails if the link's source is behind NAT and cannot be read through the mirrors either. The error
// says why, and how to open a tunnel.
[[nodiscard]] runtime::Task<Status> check_source_behind_nat(
    ClusterPool& pool, const Link& link, SuggestedCommand rerun, Instant deadline
);

}  // namespace sealane::topology
