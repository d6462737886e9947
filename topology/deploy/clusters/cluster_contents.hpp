#pragma once
// Topics and quotas that the topology file names: how a running cluster has them, and the changes
// that are missing.

#include "topology/base/operation.hpp"
#include "topology/base/response_timeout.hpp"
#include "topology/model/topology.hpp"
#include "topology/plan/content_plan.hpp"
#include "topology/plan/topic_placement.hpp"

#include <boost/json/array.hpp>

#include <functional>
#include <optional>

namespace sealane::topology {

inline constexpr ResponseTimeout kContentsTimeout{10s};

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
// Makes one change after the other, and reports each. It stops at the first change that fails,
// unless `may_skip` is set and accepts its error.
[[nodiscard]] runtime::Task<Status> change_contents(
    OperationContext context,
    const Topology& topology,
    PlannedContents planned,
    ProgressSink& progress,
    Instant deadline,
    std::function<bool(const Error&)> may_skip = {}
);

// Of clusters that have any, and how many changes there are in all.
[[nodiscard]] std::string contents_text(const std::vector<PlannedContents>& all);
[[nodiscard]] boost::json::array contents_json(const std::vector<PlannedContents>& all);

}  // namespace sealane::topology
