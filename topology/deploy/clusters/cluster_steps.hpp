#pragma once
// The part of a step that talks to its cluster. Errors say what was in the way at the deadline.

#include "common/client/cluster_client.hpp"
#include "topology/base/operation.hpp"
#include "topology/deploy/steps/steps.hpp"

namespace sealane::topology {

struct ClusterStep {
    OperationContext context;
    client::ClusterClient& cluster;
    const Situation& situation;
    const DeploymentStep& step;

    // Waits until the step makes nothing worse. A step without a process is also performed.
    [[nodiscard]] runtime::Task<Status> begin(Instant deadline) const;
    // Waits until the step's awaited brokers have joined.
    [[nodiscard]] runtime::Task<Status> complete(Instant deadline) const;
};

}  // namespace sealane::topology
