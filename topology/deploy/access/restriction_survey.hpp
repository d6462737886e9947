#pragma once
// Reads the certificates and topics that the restrictions of a file could match.

#include "common/runtime/world.hpp"
#include "topology/deploy/access/restrictions.hpp"

namespace sealane::topology {

// Does not ask the clusters in `silent`.
[[nodiscard]] runtime::Task<RestrictionFacts> read_restriction_facts(
    runtime::World& world, const Topology& topology, std::set<std::string> silent
);

}  // namespace sealane::topology
