#pragma once
// Keeps clients from creating a pair's topics at a cluster that may have lost its disks. Such a
// cluster knows no lease and no standby, so it would acknowledge records that nothing replicates.
// The broker that receives the request decides, because the controller may not know the pair.

#include "broker/api/registry.hpp"

namespace sealane::broker {

class Pair;

// Returns `inner` with that check of CreateTopics added. `pair` outlives every request.
[[nodiscard]] ApiRegistry::Detour with_creation_gate(Pair& pair, ApiRegistry::Detour inner);

}  // namespace sealane::broker
