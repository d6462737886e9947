#pragma once
// The choice between a pair and one of its clusters, for commands that can work on either.

#include "topology/cli/command.hpp"
#include "topology/model/topology.hpp"

namespace sealane::topology {

// Whether --pair is the command's target, in the place of --cluster.
[[nodiscard]] bool targets_pair_or_cluster(const CommandSpec& command);

// The pair that --pair names, or the only one if nothing names a cluster. Null if there is none.
[[nodiscard]] const Pair* targeted_pair(const Invocation& invocation, const Topology& topology);

// Lets those commands use targeted_pair(), and check for namesakes when they work on a cluster.
void add_pair_choice(std::vector<CommandSpec>& table);

}  // namespace sealane::topology
