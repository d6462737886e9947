#pragma once
// The records of a site's earlier cluster, topic or disk that only another region or a later tier
// has. No link delivers them any more, and a rebuilt region's own origin maps have no trace of
// them.

#include "topology/links/topic_origins.hpp"
#include "topology/links/topic_roots.hpp"

namespace sealane::topology {

// The records of a root that have arrived at another cluster, but not in `own` or its gap ledger:
// at least `lost`, and perhaps `unknown` more. No link may read the root any more.
[[nodiscard]] RootCounts count_lacked_records(
    const TopicRoots& theirs, const TopicRoots& own, const kafka::MirrorOrigin& origin
);

// Adds such records to the counts of `origins`, with a warning that names that cluster. `routes`
// lead into its topic, and `own` are that topic's roots.
[[nodiscard]] runtime::Task<void> add_sibling_losses(
    ClusterPool& pool,
    const std::vector<SiteRoute>& routes,
    const TopicRoots& own,
    TopicOrigins& origins
);

}  // namespace sealane::topology
