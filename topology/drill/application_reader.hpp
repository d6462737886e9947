#pragma once
// Reads from both clusters of a link what applications need at the standby besides the link's
// topics, for topic_dependencies.hpp and client_access.hpp to judge. Changes nothing.

#include "topology/drill/drill_state.hpp"
#include "topology/links/cluster_pool.hpp"

namespace sealane::topology {

// What cannot be read is reported as unknown.
[[nodiscard]] runtime::Task<std::vector<ReadinessCheck>> check_applications(
    ClusterPool& pool, const Link& link, Instant deadline
);

}  // namespace sealane::topology
