#pragma once
// What a far standby adds to the status of its links and of its pair.

#include "common/kafka/messages/mirror.hpp"
#include "topology/base/operation.hpp"
#include "topology/links/link_status.hpp"
#include "topology/links/pair_status.hpp"

namespace sealane::topology {

// Returns the fence of the far link at one cluster of the pair. It has no topics unless it holds.
[[nodiscard]] runtime::Task<Result<kafka::MirrorLinksResponse::Fence>> read_far_fence(
    ClusterPool& pool, const Link& far, std::string cluster, Instant deadline
);

// Does nothing unless `link` is a failback link, or a far link from the pair's current primary.
[[nodiscard]] runtime::Task<void> add_far_link_findings(
    ClusterPool& pool, const Link& link, LinkStatus& status, Instant deadline
);

[[nodiscard]] runtime::Task<void> add_far_pair_findings(
    ClusterPool& pool, const Pair& pair, PairStatus& status, Instant deadline
);

// Returns nothing unless a far standby has fenced the pair's primary.
[[nodiscard]] runtime::Task<std::optional<StatusFinding>> find_far_primary(
    ClusterPool& pool, const Pair& pair, std::string primary, Instant deadline
);

// Waits up to 20 s until the pair's far links run, because a far cluster accepts writes to their
// topics before that. Returns a line about each link.
[[nodiscard]] runtime::Task<std::string> await_far_links(
    OperationContext context, const Topology& topology, const Pair& pair
);

}  // namespace sealane::topology
