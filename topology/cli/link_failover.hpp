#pragma once
// sealane link failover: for when the source is lost. Says what that costs before it acts, and may
// be typed again after it broke off anywhere: the target's controller goes on by itself.

#include "topology/cli/command.hpp"
#include "topology/links/link_status.hpp"

namespace sealane::topology {

[[nodiscard]] runtime::Task<ExitCode> fail_over(
    CommandContext context, const Topology& topology, const Link& link
);

}  // namespace sealane::topology
