#pragma once
// How the operator of a security domain connects to a cluster of the topology.

#include "common/client/cluster_client.hpp"
#include "topology/model/topology.hpp"

#include <optional>

namespace sealane::topology {

// Without `wanted`, TLS is used if the cluster has a TLS listener.
[[nodiscard]] Result<client::ClientOptions> client_options(
    const Topology& topology,
    const Cluster& cluster,
    std::optional<ListenerSecurity> wanted = std::nullopt
);
// Shortens the timeouts, so that a dead or paused broker is left for another one within seconds.
void have_little_patience(client::ClientOptions& options);

}  // namespace sealane::topology
