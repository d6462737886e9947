#pragma once
// Makes hosts and clusters what the topology file says, one step after the other.

#include "topology/base/operation.hpp"
#include "topology/deploy/access/access_changes.hpp"
#include "topology/deploy/access/restrictions.hpp"
#include "topology/deploy/clusters/cluster_contents.hpp"
#include "topology/deploy/clusters/content_resets.hpp"
#include "topology/deploy/clusters/pair_changes.hpp"
#include "topology/deploy/hosts/host_survey.hpp"
#include "topology/deploy/hosts/running_configuration.hpp"
#include "topology/deploy/steps/steps.hpp"

namespace sealane::topology {

struct DeploymentOptions {
    std::set<std::string> skipped;          // clusters and hosts that the operator knows to be off
    std::set<std::string> forgotten;        // retired hosts that will never answer again
    std::set<std::string> readmitted = {};  // removed domains that may return with their old CA
    std::set<std::string> undone = {};      // the applied revision's number, and "certificates"
    FileValues values = {};  // of the topology file; empty if it could not be read again
    std::set<std::string> moved_tiers = {};  // clusters whose new store and keys have all objects
};

struct DeploymentPlan {
    Topology topology;
    HostSurvey hosts;
    std::vector<PlannedContents> contents;
    PlannedAccess access;
    ResetPlan resets;
    PairChanges pairs;    // its refusals are those of the whole deployment
    Situation situation;  // its processes are those of `hosts`, in the same order
    StepPlan work;
    // By link that is removed, or whose source is replaced: the records that its target lacks.
    // Empty if that is not known.
    std::map<std::string, std::optional<std::int64_t>> unshipped;
    std::vector<std::string> harm;
    Restrictions restrictions;
    std::vector<std::string> warnings;
    ComparedConfigurations pods;  // which only Helm can change
};

// Asks every host and cluster, and changes nothing.
[[nodiscard]] runtime::Task<Result<DeploymentPlan>> plan_deployment(
    OperationContext context, Topology topology, ProgressSink& progress, DeploymentOptions options
);
// Stores the revision and runs the steps. `patience` limits each wait. Every finished step is
// reported to `progress`.
[[nodiscard]] runtime::Task<Status> run_deployment(
    OperationContext context,
    const DeploymentPlan& planned,
    Duration patience,
    ProgressSink& progress
);

// Whether no broker of the cluster runs or has data.
[[nodiscard]] bool starts_empty(const DeploymentPlan& planned, const std::string& cluster);
// Whether a part of the file will still not be applied after the steps.
[[nodiscard]] bool any_pending(const DeploymentPlan& planned);
[[nodiscard]] bool any_work(const DeploymentPlan& planned);

}  // namespace sealane::topology
