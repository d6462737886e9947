#pragma once
// Makes hosts and clusters what the topology file says, one process after the other.

#include "topology/base/operation.hpp"
#include "topology/deploy/cluster_contents.hpp"
#include "topology/deploy/host_plan.hpp"
#include "topology/deploy/pair_changes.hpp"

namespace sealane::topology {

struct DeploymentPlan {
    Topology topology;
    std::vector<PlannedProcess> processes;
    std::vector<PlannedContents> contents;
    // Old primaries that are down, each with the cluster that has taken over. A deployment skips
    // them: the new primary must stay manageable while the other site is lost. A cluster that the
    // operator skips has no successor.
    std::map<std::string, std::string> lost;
    PairChanges pairs = {};
};

// Asks every host and cluster, and changes nothing. The cluster `skipped` need not answer.
[[nodiscard]] runtime::Task<Result<DeploymentPlan>> plan_deployment(
    OperationContext context, Topology topology, ProgressSink& progress, std::string skipped = ""
);
// `patience` limits each step. Every finished step is reported to `progress`.
[[nodiscard]] runtime::Task<Status> run_deployment(
    OperationContext context,
    const DeploymentPlan& planned,
    Duration patience,
    ProgressSink& progress
);

// Whether no broker of the cluster runs or has data.
[[nodiscard]] bool starts_empty(const DeploymentPlan& planned, const std::string& cluster);
// Whether a host or cluster did not say what it has.
[[nodiscard]] bool any_unknown(const DeploymentPlan& planned);
// The same, except for what belongs to a lost primary.
[[nodiscard]] bool is_blocked(const DeploymentPlan& planned);
// A line for each lost primary, with the processes, topics and quotas that are skipped.
[[nodiscard]] std::string skipped_text(const DeploymentPlan& planned);
[[nodiscard]] bool any_work(const DeploymentPlan& planned);
[[nodiscard]] std::string planned_text(const DeploymentPlan& planned);

}  // namespace sealane::topology
