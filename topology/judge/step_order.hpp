#pragma once
// Chooses a topology's next step. Urgency alone would advise for days to start a lost standby,
// while a site that one command could protect has no second copy.

#include "topology/judge/places.hpp"

namespace sealane::topology {

// Empty unless the operator can protect a place now. Otherwise it is the most urgent of the steps
// that protect a place, repair a cluster which such a step needs, or restore writes.
[[nodiscard]] std::optional<NextStep> find_protecting_step(
    const StatusFacts& facts, const std::vector<Flow>& flows, const std::vector<Place>& places
);

// The step for a cluster by itself. It yields to its pairs and links while the cluster is down,
// because they know whether to fail over, and in which order clusters must start.
[[nodiscard]] NextStep step_for_cluster(const ClusterStatus& cluster);

}  // namespace sealane::topology
