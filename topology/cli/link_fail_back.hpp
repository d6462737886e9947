#pragma once
// The target of a link had taken over and is lost, before the old source followed it: that one goes
// on from where it was left.

#include "topology/cli/command.hpp"
#include "topology/links/link_status.hpp"

namespace sealane::topology {

// The replica link that leads the other way than the one `name` would name; null: there is none.
[[nodiscard]] const Link* reversed_link(const Topology& topology, const std::string& name);

// Says what is given up and asks. `moved`: the link whose target is lost.
[[nodiscard]] runtime::Task<ExitCode> fail_back(
    CommandContext context, ClusterPool& pool, const Link& moved, Instant deadline
);
[[nodiscard]] runtime::Task<ExitCode> fail_back(
    CommandContext context, const Topology& topology, const Link& moved
);

}  // namespace sealane::topology
