#pragma once
// sealane link switchover: a planned move. The order is one durable record at the target; the
// link's mirrors and the clusters do the rest, whether this command lives or not.

#include "topology/cli/command.hpp"
#include "topology/links/link_status.hpp"

namespace sealane::topology {

[[nodiscard]] runtime::Task<ExitCode> switch_over(
    CommandContext context, const Topology& topology, const Link& link
);

}  // namespace sealane::topology
