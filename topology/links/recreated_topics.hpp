#pragma once
// Finds the sites that have recreated a topic of which an aggregate has records. Nothing tells how
// many records the deleted topic had after the last one that has arrived.

#include "topology/links/topic_origins.hpp"
#include "topology/links/topic_roots.hpp"

namespace sealane::topology {

// Marks them in the counts of `origins`, whose topic has these roots. Until a record of the new
// topic has arrived, only the site's link knows of it, so this asks the targets of `first_links`.
[[nodiscard]] runtime::Task<void> mark_recreated_topics(
    ClusterPool& pool,
    const std::set<const Link*>& first_links,
    const TopicRoots& roots,
    TopicOrigins& origins
);

}  // namespace sealane::topology
