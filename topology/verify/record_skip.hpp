#pragma once
// Orders a link's mirror to skip the one undecodable record at which a partition has stopped. It
// needs only the target cluster.

#include "topology/links/link_status.hpp"
#include "topology/verify/ledgered_gaps.hpp"

namespace sealane::topology {

// Fails if the mirror reports that the partition has stopped at another record. Changes nothing.
[[nodiscard]] runtime::Task<Status> check_skipped_offset(
    ClusterPool& pool, const Link& link, TopicPartition source, Offset offset, Duration timeout
);

// Returns the entry of the gap ledger that covers the record. The order ends with this call.
[[nodiscard]] runtime::Task<Result<LedgeredGap>> skip_record(
    ClusterPool& pool, const Link& link, TopicPartition source, Offset offset, Duration timeout
);

}  // namespace sealane::topology
