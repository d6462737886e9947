#pragma once
// Asks the clusters of a topology which of them are the primaries of its replica links.

#include "common/runtime/world.hpp"
#include "topology/plan/topic_placement.hpp"

namespace sealane::topology {

// Takes a few seconds if a cluster does not answer.
[[nodiscard]] runtime::Task<LinkPrimaries> read_link_primaries(
    runtime::World& world, const Topology& topology
);

}  // namespace sealane::topology
