#pragma once
// What operations ask about a far standby.

#include "common/kafka/messages/mirror.hpp"
#include "topology/base/operation.hpp"
#include "topology/links/link_status.hpp"
#include "topology/links/pair_status.hpp"

namespace sealane::topology {

// Returns the fence of the far link at one cluster of the pair. It has no topics unless it holds.
[[nodiscard]] runtime::Task<Result<kafka::MirrorLinksResponse::Fence>> read_far_fence(
    ClusterPool& pool, const Link& far, std::string cluster, Instant deadline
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
