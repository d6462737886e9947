#pragma once
// The records of a site's earlier cluster, topic or disk that only another region or a later tier
// has. No link delivers them any more, and a rebuilt region's own origin maps have no trace of
// them.

#include "topology/links/topic_origins.hpp"
#include "topology/links/topic_roots.hpp"

namespace sealane::topology {

// Adds them to the counts of `origins`, with a warning that names that cluster. `routes` lead into
// its topic, and `own` are that topic's roots.
[[nodiscard]] runtime::Task<void> add_sibling_losses(
    ClusterPool& pool,
    const std::vector<SiteRoute>& routes,
    const TopicRoots& own,
    TopicOrigins& origins
);

}  // namespace sealane::topology
