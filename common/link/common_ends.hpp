#pragma once
// Where the logs of an old and a new primary diverge. That is where the new primary took over,
// unless the old one had started from a snapshot and has written other records below that offset.

#include "common/link/new_primary.hpp"

namespace sealane::client {

// Lowers `end` until no record below it is found to differ.
[[nodiscard]] runtime::Task<Status> lower_to_common(
    ClusterClient& old_primary, NewPrimary& new_primary, kafka::MirrorLinkEnd& end, Duration timeout
);

// Lowers each end until the records below it are known to be the same on both clusters. `link` has
// failed over. `is_restored`: the old primary is already known to have lost records.
// `deleted` has the ends of topics that the new primary has deleted since.
// Returns where the old primary's logs are to be truncated.
[[nodiscard]] runtime::Task<Result<failover::LinkEnds>> lower_to_common_ends(
    ClusterClient& old_primary,
    NewPrimary& new_primary,
    std::string link,
    std::vector<kafka::MirrorLinkEnd*> ends,
    std::vector<kafka::MirrorLinkEnd*> deleted,
    bool is_restored,
    Duration timeout
);

}  // namespace sealane::client
