#pragma once
// Waiting until a cluster of the topology is healthy.

#include "topology/base/operation.hpp"
#include "topology/model/topology.hpp"

#include <string>

namespace sealane::topology {

// The error says what is wrong with the cluster when the time is over.
[[nodiscard]] runtime::Task<Status> wait_until_healthy(
    OperationContext context, const Topology& topology, std::string cluster, Instant deadline
);

}  // namespace sealane::topology
