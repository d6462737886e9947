#pragma once
// For a link with an active/passive pair at either end: the clusters that it reads and writes now.

#include "topology/links/link_status.hpp"

namespace sealane::topology {

// The link of find_active_ends().
[[nodiscard]] runtime::Task<Link> written_side(
    ClusterPool& pool, const Link& link, Instant deadline
);

}  // namespace sealane::topology
