#pragma once
// Whether a step would make a cluster worse. The planner asks about the state that it foresees, and
// the deployment asks again about the real state just before the step.

#include "topology/deploy/steps/steps.hpp"

namespace sealane::topology {

[[nodiscard]] bool has_quorum_leader(const ClusterState& state);
// Whether the broker is registered, not fenced, and responds.
[[nodiscard]] bool is_serving(const ClusterState& state, BrokerId broker);

// Whether the file lists the voters that the hosts have. Changes by hand then stay in effect.
[[nodiscard]] bool keeps_voters(const Situation& situation, const ClusterFacts& cluster);

// Whether step_obstacle() can object to the step.
[[nodiscard]] bool depends_on_cluster(const DeploymentStep& step);
// Why the step must not run now. Empty if it may. A loss that no healthy cluster of this shape
// would avoid, as at the restart of a single broker, is no obstacle; the plan announces it.
[[nodiscard]] std::string step_obstacle(
    const Situation& situation, const DeploymentStep& step, const ClusterState& state
);
// Why a broker that has started does not do its share yet. Empty if it does.
[[nodiscard]] std::string join_obstacle(const ClusterState& state, BrokerId broker);

}  // namespace sealane::topology
