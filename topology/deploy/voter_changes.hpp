#pragma once
// Until its voters first change, a cluster takes them from each node's file. A node that restarts
// with a shorter list may then elect itself beside the real quorum.

#include "topology/deploy/host_plan.hpp"

#include <string>
#include <vector>

namespace sealane::topology {

// One sentence for each cluster whose new files would drop such a voter.
[[nodiscard]] runtime::Task<std::vector<std::string>> voter_refusals(
    runtime::World& world, const Topology& topology, const std::vector<PlannedProcess>& all
);

// Empty voters form a new quorum unless they reach a node with metadata, so among the stopped
// brokers of a cluster, those that have data come first.
void start_survivors_first(std::vector<PlannedProcess>& all);

}  // namespace sealane::topology
