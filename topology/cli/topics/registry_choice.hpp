#pragma once
// The schema registry of a command: the one that --registry names, or else that of its cluster.

#include "common/config/service_access.hpp"
#include "topology/cli/cluster_session.hpp"

namespace sealane::topology {

[[nodiscard]] Result<config::RegistryAccess> chosen_registry(const ClusterSession& session);

}  // namespace sealane::topology
