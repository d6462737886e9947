#pragma once
// Lets a replica link replicate a topic that was deleted and recreated at the source. A replica
// never mixes two topics that had one name.

#include "topology/links/link_status.hpp"

namespace sealane::topology {

// The old copy, and what goes with it.
struct OldCopy {
    std::string topic;  // at the target
    bool exists = false;
    std::int64_t records = 0;
};

// Changes nothing.
[[nodiscard]] runtime::Task<Result<OldCopy>> plan_renewal(
    ClusterPool& pool, const Link& link, std::string topic, Instant deadline
);
[[nodiscard]] runtime::Task<Status> run_renewal(
    ClusterPool& pool, const Link& link, std::string topic, OldCopy copy, Instant deadline
);
// The copies at the target of a replica link whose topic the source has deleted or recreated.
[[nodiscard]] runtime::Task<Result<std::vector<OldCopy>>> find_stale_copies(
    ClusterPool& pool, const Link& link, const LinkStatus& state, Instant deadline
);
// What run_renewal() deletes, in words.
[[nodiscard]] std::string given_up(const Link& link, const OldCopy& copy);

}  // namespace sealane::topology
