#pragma once
// Of a link that reads from a pair of clusters, the one to which clients write.

#include "topology/links/link_status.hpp"

namespace sealane::topology {

// The link with that cluster as its `from`. As it is, when its source is no pair, or nobody tells.
[[nodiscard]] runtime::Task<Link> written_side(
    ClusterPool& pool, const Link& link, Instant deadline
);

}  // namespace sealane::topology
