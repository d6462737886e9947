#pragma once
// A target keeps the state of an aggregate link that has left the topology, such as a refill link
// or that of a retired site. No command can name such a link any more, so a restore pauses it
// itself.

#include "common/backup/restore_plan.hpp"
#include "topology/cli/cluster_session.hpp"

#include <set>

namespace sealane::topology {

// Those that own a topic of the plan. Without a topology, no link is known to be removed.
[[nodiscard]] runtime::Task<Result<std::set<std::string>>> find_removed_links(
    const ClusterSession& session, const backup::RestorePlan& plan, Instant deadline
);

[[nodiscard]] runtime::Task<Status> pause_removed_links(
    const ClusterSession& session, std::set<std::string> links
);

}  // namespace sealane::topology
