#pragma once
// Topics and quotas that the topology file names: how a running cluster has them, and the changes
// that are missing.

#include "topology/base/operation.hpp"
#include "topology/model/topology.hpp"
#include "topology/plan/content_plan.hpp"
#include "topology/plan/topic_placement.hpp"

#include <boost/json/array.hpp>

#include <optional>

namespace sealane::topology {

struct PlannedContents {
    std::string cluster;
    PlacedTopics placed;
    ContentPlan plan;
    std::optional<Error> trouble;  // the cluster did not say what it has
};

// Covers every cluster for which the file names any, and the current primaries of their topics.
[[nodiscard]] runtime::Task<std::vector<PlannedContents>> look_at_contents(
    OperationContext context, const Topology& topology, Instant deadline
);
// One change after the other; reports each.
[[nodiscard]] runtime::Task<Status> change_contents(
    OperationContext context,
    const Topology& topology,
    PlannedContents planned,
    ProgressSink& progress,
    Instant deadline
);

// Of clusters that have any, and how many changes there are in all.
[[nodiscard]] std::string contents_text(const std::vector<PlannedContents>& all);
[[nodiscard]] boost::json::array contents_json(const std::vector<PlannedContents>& all);

}  // namespace sealane::topology
