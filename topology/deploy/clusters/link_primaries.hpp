#pragma once
// Asks the clusters of a topology which of them are the primaries of its replica links.

#include "common/runtime/world.hpp"
#include "topology/deploy/revisions/applied_topology.hpp"
#include "topology/plan/topic_placement.hpp"

namespace sealane::topology {

// Takes a few seconds if a cluster does not answer.
[[nodiscard]] runtime::Task<LinkPrimaries> read_link_primaries(
    runtime::World& world, const Topology& topology
);

// Returns the second source of a link that was applied as a far link, or nothing.
[[nodiscard]] std::optional<Text> second_source_of(
    const Topology& topology, const AppliedLink& link
);

}  // namespace sealane::topology
