#pragma once
// The part of an old primary's tail that is not lost: aggregate links that name both clusters as
// their target fetch those records again. A record counts only while that is certain, because the
// new primary has it already or the link's source still has it.

#include "common/kafka/messages/mirror_queries.hpp"
#include "common/link/offset_ranges.hpp"
#include "topology/links/link_status.hpp"

#include <map>
#include <vector>

namespace sealane::topology {

using client::OffsetRanges;

// Adds the target offsets of the run's records that are among the `safe` source offsets, and with
// the first record the control batch that announces the run.
void add_safe_part(
    const kafka::MirrorRunsResponse::Run& run, const OffsetRanges& safe, OffsetRanges& target
);

// The aggregate links that write topics of the replica link and follow its failover.
[[nodiscard]] std::vector<const Link*> following_links(
    const Topology& topology, const Link& replica
);

// `moved` leads from the old primary to the new one. `tails` gives the first offset of each tail.
[[nodiscard]] runtime::Task<Result<std::map<TopicPartition, OffsetRanges>>> find_refetched(
    ClusterPool& pool, Link moved, std::map<TopicPartition, Offset> tails, Instant deadline
);

}  // namespace sealane::topology
