#pragma once

#include "topology/model/topology.hpp"

namespace sealane::topology {

// Whether an aggregate link between Sealane clusters reads a source that aggregates third clusters.
// Only such a link is trusted to name other origins than its source.
[[nodiscard]] bool relays_origins(const Topology& topology, const Link& link);

// Whether the link closes its topics to producers at the target, which then only relays them.
[[nodiscard]] bool makes_relay(const Link& link);

}  // namespace sealane::topology
