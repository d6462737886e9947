#pragma once
// Decides what an aggregate stores of an append whose records may also arrive over another path.
// Records that the partition already has only advance the link's position. A core.

#include "broker/mirrored/root_map.hpp"
#include "common/kafka/messages/mirror_append.hpp"

#include <functional>

namespace sealane::broker {

struct RootPlanRules {
    // Late records would replace newer values, so all that follow them are stored again.
    bool is_compacted = false;
    // Asked before the root's position passes missing records and goes to the given offset. An
    // error ends the plan there.
    std::function<Status(const kafka::RootState&, Offset)> may_skip;
};

struct RootPlan {
    kafka::MirrorAppendRequest::Partition append;  // it may have no runs
    Status rest;                                   // the refusal of may_skip

    // Whether the append would only move its link's position past records that are stored already.
    [[nodiscard]] bool only_passes_duplicates() const;
};

// The runs must continue their source's position. Fails as aggregate_bytes does.
[[nodiscard]] Result<RootPlan> plan_by_roots(
    const RootMap& roots,
    const kafka::MirrorAppendRequest::Partition& asked,
    const RootPlanRules& rules
);

}  // namespace sealane::broker
