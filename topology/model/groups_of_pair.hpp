#pragma once
// A pair stores its applications' groups apart from those of its clusters. A groups link reads
// both, but writes only the latter. Validation, the status and the rehearsal all report that.

#include "topology/model/name_sets.hpp"

#include <algorithm>

namespace sealane::topology {

inline constexpr const char* kUnmovedGroupsRemedy =
    "remove the link, or take its groups out of the pair's";

// Returns a sentence for each pair that has the topics and groups of a groups link at its target.
[[nodiscard]] inline std::vector<Text> unmoved_pair_groups(
    const Topology& topology, const Link& link
) {
    std::vector<Text> found;
    if (link.kind != LinkKind::kGroups) return found;
    for (const Pair& pair : topology.pairs)
        if (std::ranges::count(pair.clusters, link.to.value, &Text::value) > 0 &&
            find_name({source_topics(link), NameSet::of(pair.topics)}) &&
            find_name({NameSet::of(link.groups), NameSet::of(pair.groups)}))
            found.push_back(
                {"it sets the offsets of cluster " + link.to.value + ", and not those of pair " +
                     pair.name.value + ", so a group that returns there resumes where it left",
                 link.to.mark}
            );
    return found;
}

}  // namespace sealane::topology
