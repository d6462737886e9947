#pragma once
// The planner's part for one cluster: which brokers start, vote, restart and leave, in which order.

#include "common/base/result.hpp"
#include "topology/cluster/reassignment.hpp"
#include "topology/deploy/steps/steps.hpp"

namespace sealane::topology {

// Appends to `plan`. The caller handles unreachable hosts, and brokers that only need keys.
void plan_brokers(const Situation& situation, const ClusterFacts& cluster, StepPlan& plan);

// The moves of a step of kind kDrain. They lead only to serving brokers of the file.
[[nodiscard]] Result<ReassignmentPlan> drain_moves(
    const Situation& situation,
    const DeploymentStep& step,
    ClusterState state,
    const placement::DiskUsage& disks = {}
);

}  // namespace sealane::topology
