#pragma once
// The steps of each kind of accident.

#include "tests/simulation/accidents/accident_cluster.hpp"

namespace sealane::simulation {

// The cluster must be settled. Afterwards every node runs again, and disks and network work.
void perform_accident(const Accident& accident, AccidentCluster& cluster, Workload& workload);

}  // namespace sealane::simulation
