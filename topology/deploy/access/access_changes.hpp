#pragma once
// The part of a deployment that changes roles, revocations, users and ACLs. It runs before the
// steps, so that entries exist before a restart enforces them, and again after the steps for what
// those have started or turned off.

#include "topology/deploy/access/client_rules.hpp"
#include "topology/deploy/hosts/host_plan.hpp"

#include <map>

namespace sealane::topology {

struct AccessSurvey;
struct DeploymentPlan;

// A principal whose login ends.
struct Lockout {
    std::string cluster;
    std::optional<std::string> pair;  // whose listener it uses; "" for the others; none for any
    std::string principal;
    std::string reason;  // "a revocation"

    [[nodiscard]] static Lockout of_revocation(std::string cluster, std::string principal) {
        return {std::move(cluster), std::nullopt, std::move(principal), "a revocation"};
    }
    [[nodiscard]] bool covers(const std::string& at_pair, const std::string& client) const {
        return pair.value_or(at_pair) == at_pair && principal == client;
    }
};

// The changes that may take access from connected clients.
struct AccessLosses {
    std::vector<Lockout> lockouts;
    std::map<std::string, ClientRulesChange> rules = {};  // by cluster
};

struct PlannedAccess {
    AccessLosses losses;
    std::vector<std::string> changes;
    std::vector<std::string> effects;
    std::map<std::string, Error> pending;  // by what cannot be changed now
    std::set<std::string> silent;          // clusters
};

// The keys under which a cluster's changes may be pending.
[[nodiscard]] std::set<std::string> access_subjects(const std::string& cluster);

// Sets `planned.access`, and refuses restarts that need a pending change. The steps must be
// planned.
[[nodiscard]] runtime::Task<void> plan_access(runtime::World& world, DeploymentPlan& planned);
// These two find the differences from the file, without regard to any steps.
[[nodiscard]] runtime::Task<AccessSurvey> survey_running_access(
    runtime::World& world, const Topology& topology, const std::vector<PlannedProcess>& processes
);
[[nodiscard]] PlannedAccess compare_access(const AccessSurvey& survey);

// Fails only if a restart depends on a change that failed, because the steps may fix the cause.
[[nodiscard]] runtime::Task<Status> prepare_access(
    OperationContext context, const DeploymentPlan& planned, ProgressSink& progress
);
// Gives a cluster that has just started its revocations, before its mirrors start to fill it.
[[nodiscard]] runtime::Task<Status> revoke_at_started_cluster(
    runtime::World& world,
    const DeploymentPlan& planned,
    std::string cluster,
    ProgressSink& progress
);
// Retries until every change is made that the plan did not leave pending.
[[nodiscard]] runtime::Task<Status> complete_access(
    OperationContext context,
    const DeploymentPlan& planned,
    ProgressSink& progress,
    Instant deadline
);

}  // namespace sealane::topology
