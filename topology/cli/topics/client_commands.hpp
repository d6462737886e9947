#pragma once
// sealane client list, and the same findings in the preview of a switchover.

#include "topology/cli/command.hpp"
#include "topology/links/cluster_pool.hpp"

namespace sealane::topology {

[[nodiscard]] CommandSpec client_list_command();

// Warns of each client at the link's source that would not follow to its target.
[[nodiscard]] runtime::Task<void> warn_of_clients_left_behind(ClusterPool& pool, const Link& link);

}  // namespace sealane::topology
