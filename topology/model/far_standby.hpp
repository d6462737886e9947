#pragma once
// A far standby is the target of a replica link from a pair, its far link. Its failback links lead
// back, one to each cluster of the pair.

#include "topology/model/topology.hpp"

namespace sealane::topology {

[[nodiscard]] inline bool is_far_link(const Link& link) {
    return link.kind == LinkKind::kReplica && link.or_from.has_value();
}

// Returns the far link that `link` reverses, or null if `link` is no failback link.
[[nodiscard]] const Link* reversed_far_link(const Topology& topology, const Link& link);
// Returns `link` if it is a far link, and otherwise reversed_far_link().
[[nodiscard]] const Link* far_link_of(const Topology& topology, const Link& link);

// Returns the pair whose topics a replica link takes from one or both of its clusters to a third
// cluster, or null.
[[nodiscard]] const Pair* source_pair_of(const Topology& topology, const Link& link);

// The pattern of the probe topics that stay in the near clusters, so that their drills do not
// depend on a far standby. A member replicates those of its own drills,
// drill.PAIR.far.MILLISECONDS.
[[nodiscard]] std::string excluded_probes(const Pair& pair);

// Adds the link. A replica link to a pair becomes one link to each of its clusters.
void add_listed_link(Link link, const std::vector<Pair>& pairs, std::vector<Link>& links);

// Gives the pair's far standby its links. It adopts those among `listed`, which thus keep their
// names and options, and adds the others. `topology` has only the pairs' own links so far.
void add_far_links(Pair& pair, const Topology& topology, std::vector<Link>& listed);

}  // namespace sealane::topology
