#pragma once
// Brokers, mirrors and clients that are configured from a topology, by the code that renders an
// operator's configuration files.

#include "common/client/cluster_client.hpp"
#include "tests/simulation/scenario/cluster_plan.hpp"
#include "topology/model/topology.hpp"

#include <string>
#include <vector>

namespace sealane::simulation {

// The mirror serves its status pages only if the topology gives it an admin address.
[[nodiscard]] mirror::MirrorConfig rendered_mirror(
    const topology::Topology& topology, const std::string& domain, std::size_t index = 0
);
// All brokers and mirrors. The topology names the host of each mirror.
[[nodiscard]] std::vector<ServerPlan> rendered_servers(
    const topology::Topology& topology, bool has_tier = false
);
// Over TLS, the client has the identity of the domain's operator.
[[nodiscard]] client::ClientOptions client_of(
    const topology::Topology& topology, const std::string& cluster
);
[[nodiscard]] std::vector<std::string> broker_hosts(const topology::Cluster& cluster);

}  // namespace sealane::simulation
