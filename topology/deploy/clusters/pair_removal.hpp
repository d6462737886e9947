#pragma once
// Removes pairs and far standbys, so that no primary waits for a standby or a lease that will
// never come. The steps surround the change of the mirrors, and precede that of the brokers. Each
// can be repeated, and look_at_pairs() finds a pair until the last one is complete.

#include "topology/deploy/clusters/pair_changes.hpp"

namespace sealane::topology {

// Pauses the pairs' links, so that no standby takes over when the primary's mirrors stop, and lets
// the primaries continue alone.
[[nodiscard]] runtime::Task<Status> begin_pair_removal(
    ClusterPool& pool, const PairChanges& changes
);
// A mirror that still runs a link restores its lease. Call this after the change of each mirror.
[[nodiscard]] runtime::Task<Status> release_removed_links(
    ClusterPool& pool, const PairChanges& changes
);
// Fails if a mirror still runs one of the links.
[[nodiscard]] runtime::Task<Status> finish_pair_removal(
    ClusterPool& pool, const PairChanges& changes
);
// Deletes the coordinator logs of a former far standby, once its brokers run without the pair.
[[nodiscard]] runtime::Task<Status> delete_pair_logs(
    ClusterPool& pool, std::string cluster, std::string pair
);

}  // namespace sealane::topology
