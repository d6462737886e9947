#pragma once
// Refuses a file that takes a data directory from a running broker that still needs it.

#include "common/kafka/messages/cluster.hpp"
#include "topology/deploy/deployment.hpp"

namespace sealane::topology {

// Fails if the broker is stopped.
[[nodiscard]] runtime::Task<Result<kafka::DescribeLogDirsResponse>> describe_disks_of(
    runtime::World& world, const Topology& topology, const ProcessFacts& broker
);

// Adds conflicts to the plan's situation, and a warning for each broker that cannot be asked.
[[nodiscard]] runtime::Task<void> check_dropped_disks(
    runtime::World& world, DeploymentPlan& planned
);

}  // namespace sealane::topology
