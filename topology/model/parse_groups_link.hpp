#pragma once
// A link of kind `groups` replicates no records, so the other keys of links are unknown keys to it.

#include "common/config/object_reader.hpp"
#include "topology/model/topology.hpp"

namespace sealane::topology {

// `link` has its name, ends, topics and groups.
[[nodiscard]] inline Link finish_groups_link(config::ObjectReader& r, Link link) {
    if (link.groups.include.empty())
        r.wrong("kind", "a groups link needs groups", "add groups: [PATTERN]");
    if (link.or_from || link.or_to)
        r.wrong(
            link.or_from ? "from" : "to",
            "a groups link joins two clusters outside pairs",
            "remove the link, or make this region a single cluster; a pair moves its own groups"
        );
    return link;
}

}  // namespace sealane::topology
