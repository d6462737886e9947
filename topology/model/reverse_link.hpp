#pragma once
// Pairs each replica link with the link that replicates its topics after a switchover or failover.

#include "topology/model/topology.hpp"

namespace sealane::topology {

// The replica link from the target of `link` back to its source that has topics in common with it,
// or null. Of several, the first that covers all of its topics wins, else the first.
[[nodiscard]] const Link* reverse_link(const Topology& topology, const Link& link);
// Of a link and its reverse link, the one that leads away from the original primary. The topology
// lists it first.
[[nodiscard]] const Link& forward_link(const Topology& topology, const Link& link);

}  // namespace sealane::topology
