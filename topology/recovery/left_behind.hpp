#pragma once
// Counts the records that a failover has left at the old primary.

#include "topology/recovery/fence.hpp"

#include <optional>

namespace sealane::topology {

// Call it after the source was fenced.
// Returns nothing if the source's logs have not come to rest within 3 s.
[[nodiscard]] runtime::Task<std::optional<LossCount>> count_left_behind(
    ClusterPool& pool, const Link& link, const FenceOutcome& fence, Instant deadline
);

}  // namespace sealane::topology
