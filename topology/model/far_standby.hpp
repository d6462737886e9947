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

// The far link and then the failback links. The result is empty if `third` is.
[[nodiscard]] std::vector<std::string> far_link_names(
    const Topology& topology, const std::optional<ThirdMember>& third
);

// The pair with a far standby whose near clusters the link names as its source, or as its target,
// and whose topics it replicates. Each may be null.
struct PairsAtEnds {
    const Pair* source = nullptr;
    const Pair* target = nullptr;
};
[[nodiscard]] PairsAtEnds far_pairs_of(const Topology& topology, const Link& link);

// Lets an aggregate link follow those pairs to their far standbys. It does not follow to a cluster
// that is at its other end too.
void add_third_members(const Topology& topology, Link& link);

}  // namespace sealane::topology
