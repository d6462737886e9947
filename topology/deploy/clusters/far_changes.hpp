#pragma once
// Checks the edits that add, convert or remove the far standby of a pair.

#include "topology/deploy/clusters/pair_changes.hpp"
#include "topology/deploy/revisions/applied_topology.hpp"

namespace sealane::topology {

// Adds to what look_at_pairs() has found, and changes nothing. `departed` are the links of the
// applied revision that the file lacks or has changed. The pool also knows the departed sites.
[[nodiscard]] runtime::Task<void> look_at_far_standbys(
    ClusterPool& pool, std::vector<AppliedLink> departed, PairChanges& changes
);

// Whether the link has served a far standby that its pair no longer names.
[[nodiscard]] bool loses_far_standby(const Topology& topology, const AppliedLink& link);

}  // namespace sealane::topology
