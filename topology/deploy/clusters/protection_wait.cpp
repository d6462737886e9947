#include "topology/deploy/clusters/protection_wait.hpp"

#include "topology/base/response_timeout.hpp"
#include "topology/base/suggested_command.hpp"
#include "topology/links/mirror_word.hpp"

#include <algorithm>

namespace sealane::topology {
namespace {

using runtime::Task;

constexpr ResponseTimeout kPairStatusTimeout{15s};
constexpr Duration kPairStatusInterval = 500ms;
// Second mirrors and the witness's lease appear within this time. Other risks, such as a
// certificate that expires soon, do not end by waiting.
constexpr Duration kRisksSettleWithin = 20s;

Task<PairStatus> read_pair_status(
    runtime::World& world, const Topology& topology, const Pair& pair
) {
    ClusterPool pool(world, topology, mirror_addresses(topology));
    PairStatus status = co_await pair_status(pool, pair, world.now() + kPairStatusTimeout);
    co_await pool.stop();
    co_return status;
}

bool is_fully_protected(const PairStatus& status) {
    return status.is_ready() && status.is_protected();
}

bool fails_over_as_declared(const Pair& pair, const PairStatus& status) {
    return status.is_ready() &&
           (pair.synchronous.include.empty() || status.sync.state == SyncHealth::kInSync) &&
           (!pair.automatic_failover || status.if_lost.recovery == Recovery::kAutomatic);
}

// These problems follow from an edit of the pair, and end only when the operator acts.
bool waits_only_for_operator(const PairStatus& status) {
    const auto needs_operator = [](const StatusFinding& one) {
        return one.kind == FindingKind::kStaleCopy || one.kind == FindingKind::kWrongOrder;
    };
    const auto may_end = [&](const StatusFinding& one) {
        return one.row().level == FindingLevel::kProblem && !needs_operator(one);
    };
    return status.link && status.link->verdict == LinkHealth::kOk &&
           std::ranges::any_of(status.findings, needs_operator) &&
           std::ranges::none_of(status.findings, may_end);
}

bool is_broker_of_pair(const PlannedProcess& one, const Pair& pair) {
    return pair.index_of(one.process.cluster).has_value();
}

// A deployment that starts processes may complete a pair, unless the pair is in an outage.
bool may_become_protected(const DeploymentPlan& planned, const PairStatus& before) {
    const bool starts_process =
        std::ranges::count(
            planned.hosts.processes, ServiceAction::kStart, &PlannedProcess::action
        ) > 0;
    return starts_process && !before.primary.empty() && !before.primary_is_silent && !before.hold &&
           !before.rejoin && (!before.last_failover || before.is_ready());
}

Task<ProtectionGoal> protection_goal(
    runtime::World& world, const DeploymentPlan& planned, const Pair& pair
) {
    if (planned.work.steps.empty()) co_return ProtectionGoal::kReport;
    if (starts_empty(planned, pair.clusters[0].value) &&
        starts_empty(planned, pair.clusters[1].value))
        co_return ProtectionGoal::kRequire;
    const bool was_edited = planned.hosts.file.revision != planned.hosts.copies.newest.revision;
    const auto replaces_site = [&](const Text& cluster) {
        return was_edited && starts_empty(planned, cluster.value);
    };
    if (!is_deployed(pair, planned.hosts.processes) ||
        std::ranges::any_of(pair.clusters, replaces_site))
        co_return ProtectionGoal::kAwait;
    const PairStatus before = co_await read_pair_status(world, planned.topology, pair);
    co_return is_fully_protected(before) || may_become_protected(planned, before)
        ? ProtectionGoal::kAwait
        : ProtectionGoal::kReport;
}

std::string protection_text(const PairStatus& status) {
    if (is_fully_protected(status))
        return "pair " + status.pair + " is protected: if " + status.primary + " is lost now, " +
               status.if_lost.text + "\n";
    std::string text = "pair " + status.pair + " is deployed, but " +
                       (status.is_ready() ? "at risk" : "not protected") + ":\n";
    if (status.link && status.link->verdict != LinkHealth::kOk && !status.link->cause.empty())
        text += "  " + status.link->cause + "\n";
    for (const auto* reasons : {&status.problems, &status.risks})
        for (const std::string& reason : *reasons) text += "  " + reason + "\n";
    return text + "To check again, run: " + SuggestedCommand{"status", {status.pair}}.text() + "\n";
}

}  // namespace

Task<ProtectionGoals> protection_goals(runtime::World& world, const DeploymentPlan& planned) {
    ProtectionGoals goals;
    if (any_pending(planned) && !planned.work.needs_second_round) co_return goals;
    for (const Pair& pair : planned.topology.pairs) {
        const auto serves_pair = [&pair](const auto& one) { return is_broker_of_pair(one, pair); };
        if (std::ranges::any_of(planned.hosts.processes, serves_pair))
            goals.emplace(pair.name.value, co_await protection_goal(world, planned, pair));
    }
    co_return goals;
}

Task<ProtectionOutcome> wait_until_protected(
    OperationContext context,
    const Topology& topology,
    const Pair& pair,
    ProtectionGoal goal,
    Instant deadline
) {
    runtime::World& world = context.world;
    while (true) {
        const PairStatus status = co_await read_pair_status(world, topology, pair);
        const bool fails_over = fails_over_as_declared(pair, status);
        // The delay after an automatic failover outlasts any wait.
        const bool has_recovered =
            status.last_failover && status.is_ready() && status.sync.state == SyncHealth::kInSync;
        const bool is_stuck = waits_only_for_operator(status);
        if (fails_over || has_recovered || is_stuck)
            deadline = std::min(deadline, world.now() + kRisksSettleWithin);
        if (is_fully_protected(status) || goal == ProtectionGoal::kReport || status.hold ||
            (is_stuck && status.is_protected()) || world.now() >= deadline || context.interrupted())
            co_return ProtectionOutcome{
                protection_text(status), goal == ProtectionGoal::kRequire && !fails_over
            };
        co_await world.sleep(kPairStatusInterval);
    }
}

}  // namespace sealane::topology
