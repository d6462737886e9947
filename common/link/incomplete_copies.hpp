#pragma once
// Finds the logs of a pair's standby that lack older records which the primary keeps. A link only
// appends, so they have to be copied again. Records beyond the primary's retention do not count,
// because the clusters roll their segments at different offsets.

#include "common/kafka/messages/mirror_append.hpp"
#include "common/link/new_primary.hpp"

namespace sealane::client {

// Sets kafka::kCopyAgain in the cuts of such logs at a cluster that is about to rejoin.
[[nodiscard]] runtime::Task<Status> mark_incomplete_copies(
    ClusterClient& standby,
    NewPrimary& primary,
    std::vector<kafka::MirrorLinkEnd*> cuts,
    Duration timeout
);

// A standby's log is of no use below `start_offset`, and may have gaps below `end_offset`.
[[nodiscard]] kafka::MirrorLinkEnd intact_start_of(
    const std::string& topic, const kafka::MirrorPositionsResponse::Partition& log
);

// Returns those intact starts below which the primary keeps more.
[[nodiscard]] runtime::Task<Result<failover::LinkEnds>> find_late_starts(
    ClusterClient& primary, failover::LinkEnds starts, Duration timeout
);

}  // namespace sealane::client
