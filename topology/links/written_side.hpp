#pragma once
// For a link with an active/passive pair at either end: the clusters that it reads and writes now.

#include "topology/links/link_status.hpp"

namespace sealane::topology {

struct ActiveEnds {
    // With the primaries as its `from` and `to`. If no target reports that it is the primary, `to`
    // is one that does not answer.
    Link link;
    bool lacks_primary = false;  // both targets answer, and neither is the primary
};
[[nodiscard]] runtime::Task<ActiveEnds> active_ends(
    ClusterPool& pool, const Link& link, Instant deadline
);

// The link of active_ends().
[[nodiscard]] runtime::Task<Link> written_side(
    ClusterPool& pool, const Link& link, Instant deadline
);

}  // namespace sealane::topology
