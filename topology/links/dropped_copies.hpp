#pragma once
// Copies of topics that were removed from a pair, or moved to another replica link. Nothing updates
// them, and a change of the primary makes them writable beside their originals.

#include "topology/links/link_status.hpp"

namespace sealane::topology {

// Names the first such copy at the link's target, with its remedy. Empty if there is none. `state`
// is the link's, before or after its target has taken over.
[[nodiscard]] runtime::Task<Result<std::string>> dropped_copy_advice(
    ClusterPool& pool, const Link& link, const LinkStatus& state, Instant deadline
);

}  // namespace sealane::topology
