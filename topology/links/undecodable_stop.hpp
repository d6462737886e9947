#pragma once
// The undecodable record at which a partition has stopped, as the target's mirror reports it.

#include "topology/links/cluster_pool.hpp"

namespace sealane::topology {

// Empty unless the mirror reports such a stop, which it does for only one partition of each topic.
// The pool must be able to open the link's target.
[[nodiscard]] runtime::Task<std::optional<Offset>> read_undecodable_offset(
    ClusterPool& pool, const Link& link, TopicPartition source, Instant deadline
);

}  // namespace sealane::topology
