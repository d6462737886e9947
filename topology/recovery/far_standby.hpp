#pragma once
// What a switchover, failover or rejoin needs in addition between a pair and its far standby. The
// operation itself runs between the far cluster and the pair's primary, as over any two links.
// These functions do nothing for other links.

#include "common/kafka/messages/api_versions.hpp"
#include "topology/recovery/abandon_target.hpp"
#include "topology/recovery/rejoin.hpp"

namespace sealane::topology {

// Makes the pair's current primary the `from` of the far link that `link` is or reverses. Call it
// before planning an operation. `topology` is the pool's.
[[nodiscard]] runtime::Task<void> orient_far_link(
    ClusterPool& pool, Topology& topology, const Link& link, Instant deadline
);

// Refuses an operation that does not involve the pair's current primary.
[[nodiscard]] runtime::Task<Status> check_far_ends(
    ClusterPool& pool, const Link& link, Instant deadline
);
// These two include that check. A link from only one cluster of a pair cannot switch over.
[[nodiscard]] runtime::Task<Status> check_far_switchover(
    ClusterPool& pool, const Link& link, Instant deadline
);
[[nodiscard]] runtime::Task<Status> check_far_failover(
    ClusterPool& pool, const Link& link, FailoverOptions options, Instant deadline
);

// Whether a broker keeps a far link's fence through a change of the pair's primary.
[[nodiscard]] bool knows_far_fence(const kafka::ApiVersionsResponse& versions);
// Returns the lines that the preview of a switchover or failover adds.
[[nodiscard]] runtime::Task<std::vector<std::string>> far_takeover_notes(
    ClusterPool& pool, const Link& link
);

// After a failover to a far standby, fences the pair's other cluster and adds that to `outcome`.
[[nodiscard]] runtime::Task<void> fence_pair_standby(
    ClusterPool& pool, const Link& link, FenceOutcome& outcome, Instant deadline
);
// Lifts the fence at the pair's standby if the primary has lifted its own. The far cluster's mirror
// does so too, but may be lost. The pair's status reports a fence that is left.
[[nodiscard]] runtime::Task<void> release_pair_standby(
    ClusterPool& pool, const Link& link, Instant deadline
);
// After the pair's primary has rejoined, truncates its standby to the same offsets.
[[nodiscard]] runtime::Task<Status> truncate_pair_standby(
    ClusterPool& pool, const RejoinPlan& plan, Instant deadline
);

}  // namespace sealane::topology
