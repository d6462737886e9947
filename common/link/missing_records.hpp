#pragma once
// Finds the records that an old primary has and the new primary lacks. `timeout` limits each
// request.

#include "common/link/new_primary.hpp"
#include "common/link/salvage_keeper.hpp"

namespace sealane::client {

// Returns the offsets after `ends`, the transactions that only the old primary has committed, and
// the unexpired offsets before each `start_offset`. A topic that the old primary has deleted or
// recreated has none. The topic need not exist at the new primary.
[[nodiscard]] runtime::Task<Result<std::vector<SalvagePart>>> find_missing_records(
    ClusterClient& old_primary,
    NewPrimary& new_primary,
    failover::LinkEnds ends,
    std::vector<kafka::MirrorLinkTopic> topics,
    Duration timeout
);

// Clusters roll their segments at different offsets, so one may still hold expired records. This
// removes those from the part's head.
[[nodiscard]] runtime::Task<Status> skip_expired_head(
    ClusterClient& old_primary, SalvagePart& part, Instant deadline
);

// Counts the part's committed records below `end`, and stops at `limit`.
[[nodiscard]] runtime::Task<Result<std::int64_t>> count_missing_records(
    ClusterClient& old_primary,
    const SalvagePart& part,
    Offset end,
    Duration timeout,
    std::int64_t limit = INT64_MAX
);

}  // namespace sealane::client
