#pragma once
// A pair has groups, users, ACLs and quotas of its own, beside those of its clusters. A command
// with
// --cluster does not reach them, although their names may be the same.

#include "topology/cli/command.hpp"
#include "topology/model/topology.hpp"

namespace sealane::topology {

// Warns if a pair of --cluster has, or may have, a namesake of what the command works on. Fails if
// a reset of offsets would create the namesake of a pair's group, unless --force is given.
[[nodiscard]] runtime::Task<Status> check_pair_namesakes(
    CommandContext context, const Topology& topology
);

}  // namespace sealane::topology
