#pragma once
// The part of MirrorAppend for a partition whose records may arrive over several paths.

#include "broker/mirrored/mirror_services.hpp"
#include "broker/mirrored/root_plan.hpp"

namespace sealane::broker {

// Whether appends to the partition are planned by roots, from this one on. A plan is only valid for
// the log that it has seen, so such appends must not overlap.
[[nodiscard]] bool needs_root_plan(
    Partition& partition, const kafka::MirrorAppendRequest::Partition& asked
);

// Runs that do not continue their source stay as they are, and the log refuses them.
[[nodiscard]] Result<RootPlan> plan_aggregate_append(
    MirrorServices& mirror,
    Partition& partition,
    const kafka::MirrorAppendRequest& request,
    const kafka::MirrorAppendRequest::Partition& asked
);

}  // namespace sealane::broker
