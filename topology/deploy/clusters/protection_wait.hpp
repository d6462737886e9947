#pragma once
// Waits until the pairs of a deployment are protected. Their standbys join some seconds after the
// last process has started.

#include "topology/deploy/deployment.hpp"
#include "topology/links/pair_status.hpp"

namespace sealane::topology {

enum class ProtectionGoal : std::uint8_t {
    kReport,   // waiting would not help, as when the pair was on hold before the deployment
    kAwait,    // the standby may have more to copy than the timeout allows
    kRequire,  // both clusters are new, so only a fault can keep the pair unprotected
};
using ProtectionGoals = std::map<std::string, ProtectionGoal>;  // by pair

// Call this before the deployment runs. It leaves out pairs that run only in Kubernetes, and all
// pairs while a change stays pending.
[[nodiscard]] runtime::Task<ProtectionGoals> protection_goals(
    runtime::World& world, const DeploymentPlan& planned
);

struct ProtectionOutcome {
    std::string text;  // whole lines, with the reasons if the pair is not protected
    bool has_failed = false;
};

// Returns early if the operation is interrupted.
[[nodiscard]] runtime::Task<ProtectionOutcome> wait_until_protected(
    OperationContext context,
    const Topology& topology,
    const Pair& pair,
    ProtectionGoal goal,
    Instant deadline
);

}  // namespace sealane::topology
