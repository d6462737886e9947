#pragma once
// Refuses a file that takes the store or the key from a broker that has records in its tier.

#include "topology/deploy/deployment.hpp"

namespace sealane::topology {

// The reason for refusing the process's change of its tier, or an empty text. `tiered` has the
// topics of which the broker keeps records there.
[[nodiscard]] std::string tier_refusal(
    const PlannedProcess& one, const Result<std::set<std::string>>& tiered
);

// Adds conflicts to the plan's situation. The clusters whose objects were `moved` need only have
// stopped their uploads.
[[nodiscard]] runtime::Task<void> check_tier_changes(
    runtime::World& world, DeploymentPlan& planned, const std::set<std::string>& moved
);

}  // namespace sealane::topology
