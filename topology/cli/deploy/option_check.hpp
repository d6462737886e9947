#pragma once
// Checks the `options` of a topology's clusters with the sealane-broker beside this program.

#include "topology/base/operation.hpp"
#include "topology/model/topology.hpp"

namespace sealane::topology {

// kBadConfig if a broker would refuse them. Prints a warning for what cannot be checked here.
[[nodiscard]] runtime::Task<Status> check_broker_options(
    OperationContext context, Topology topology
);

}  // namespace sealane::topology
