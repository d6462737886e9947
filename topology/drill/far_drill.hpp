#pragma once
// What the drill of a pair's far standby adds: the switchover back, and a third copy of the probes.

#include "topology/drill/drill_notes.hpp"
#include "topology/links/cluster_pool.hpp"

#include <functional>

namespace sealane::topology {

// Switches back over the link that reverses `far`, unless an earlier run has done so. It notes
// `failback_ordered` first, from which an abort learns that it has to void orders on that link.
[[nodiscard]] runtime::Task<Status> switch_back_from_far(
    ClusterPool& pool,
    const Link& far,
    DrillResult& drill,
    DrillNotes& notes,
    std::function<bool()> interrupted
);

// Deletes the probe topic at the members that respond, each before the one that replicates it.
[[nodiscard]] runtime::Task<void> remove_probes_of_members(
    ClusterPool& pool, const Pair& pair, std::string topic, Instant deadline
);

}  // namespace sealane::topology
