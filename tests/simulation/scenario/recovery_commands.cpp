#include "tests/simulation/scenario/recovery_commands.hpp"

#include "topology/drill/drill_run.hpp"
#include "topology/links/mirror_word.hpp"
#include "topology/recovery/failover.hpp"
#include "topology/recovery/far_standby.hpp"
#include "topology/recovery/rejoin.hpp"
#include "topology/recovery/switchover.hpp"

namespace sealane::simulation {
namespace {

using runtime::Task;
using topology::ClusterPool;
using topology::Link;

constexpr Duration kCommandTimeout = 20s;
constexpr topology::FailoverOptions kForced{.force = true};

Instant step_deadline(ClusterPool& pool) {
    return pool.world().now() + kCommandTimeout;
}

Task<Result<CommandReport>> switch_link(ClusterPool& pool, const Link& link) {
    SEALANE_CO_TRY(const auto plan, co_await plan_switchover(pool, link, step_deadline(pool)));
    SEALANE_CO_TRY(const auto outcome, co_await run_switchover(pool, plan, kCommandTimeout));
    CommandReport report;
    report.source_follows = outcome.source_follows;
    if (outcome.rejoin_error)
        pool.world().log("operator").info("no rejoin", {{"error", *outcome.rejoin_error}});
    co_return report;
}

Task<Result<CommandReport>> fail_link(ClusterPool& pool, const Link& link) {
    SEALANE_CO_TRY(
        const auto plan, co_await plan_failover(pool, link, kForced, step_deadline(pool))
    );
    SEALANE_CO_TRY(const auto outcome, co_await run_failover(pool, plan, step_deadline(pool)));
    co_return CommandReport{
        .exact_loss = outcome.left_behind.transform(&topology::LossCount::estimate)
    };
}

Task<Result<CommandReport>> abandon_link_target(ClusterPool& pool, const Link& link) {
    SEALANE_CO_TRY(
        const auto plan, co_await plan_abandon_target(pool, link, kForced, step_deadline(pool))
    );
    SEALANE_CO_CHECK(co_await run_abandon_target(pool, plan, step_deadline(pool)));
    co_return CommandReport{};
}

Task<Result<CommandReport>> rejoin_link(ClusterPool& pool, const Link& link) {
    SEALANE_CO_TRY(const auto plan, co_await plan_rejoin(pool, link, step_deadline(pool)));
    SEALANE_CO_CHECK(co_await run_rejoin(pool, plan, step_deadline(pool)));
    co_return CommandReport{};
}

Task<Result<CommandReport>> check_link(ClusterPool& pool, const Link& link) {
    const std::vector<const Link*> one{&link};
    const auto all = co_await ask_links(pool, one, step_deadline(pool));
    if (all.front().verdict == LinkHealth::kOk && all.front().deleted.empty())
        co_return CommandReport{};
    co_return fail(ErrorCode::kInvalidRequest, all.front().verdict_and_cause());
}

Task<Result<CommandReport>> drill_link(
    ClusterPool& pool, const Link& link, RecoveryCommand command
) {
    SEALANE_CO_TRY(client::ClusterClient* const standby, pool.get(link.to.value));
    SEALANE_CO_TRY(
        auto state,
        co_await topology::find_open_drill(*standby, link.name.value, pool.world().now() + 10s)
    );
    if (!state) {
        SEALANE_CO_CHECK(co_await check_link(pool, link));
        topology::DrillPlan& plan = state.emplace().plan;
        plan.link = link.name.value;
        plan.primary = link.from.value;
        plan.standby = link.to.value;
        plan.pair = link.pair;
        plan.probes.topic = (link.pair.empty() ? "drill." : "drill." + link.pair + ".") +
                            std::to_string(pool.world().wall().ms);
        plan.probes.records_per_second = 10;
        plan.detection.silence = link.detection;
        plan.baseline = plan.after = 1s;
        if (command != RecoveryCommand::kProbeFailoverDrill)
            plan.move = topology::DrillMove::kSwitchover;
        if (command != RecoveryCommand::kSwitchoverDrill)
            plan.scope = topology::DrillScope::kProbes;
    }
    topology::DrillHooks hooks;
    hooks.tell = [](const std::string&) {};
    hooks.interrupted = [] { return false; };
    SEALANE_CO_TRY(
        const auto result, co_await topology::run_drill(pool, link, *std::move(state), hooks)
    );
    CommandReport report;
    report.missed = topology::missed_objectives(result);
    co_return report;
}

Task<Result<CommandReport>> run_with_pool(
    ClusterPool& pool, const Link& link, RecoveryCommand command
) {
    switch (command) {
        case RecoveryCommand::kSwitchover:
            return switch_link(pool, link);
        case RecoveryCommand::kFailover:
            return fail_link(pool, link);
        case RecoveryCommand::kAbandonTarget:
            return abandon_link_target(pool, link);
        case RecoveryCommand::kRejoin:
            return rejoin_link(pool, link);
        case RecoveryCommand::kStatus:
            return check_link(pool, link);
        default:
            return drill_link(pool, link, command);
    }
}

}  // namespace

std::string_view name_of(RecoveryCommand command) {
    constexpr std::string_view kNames[] = {
        "switchover",
        "failover",
        "abandon the target of",
        "rejoin",
        "rehearsal",
        "failover drill with probes",
        "switchover drill",
        "status"
    };
    return kNames[static_cast<std::size_t>(command)];
}

Task<Result<CommandReport>> run_recovery_command(
    runtime::World& world,
    const topology::Topology& topology,
    const topology::Link& link,
    RecoveryCommand command
) {
    topology::Topology oriented = topology;
    ClusterPool pool(world, oriented, mirror_addresses(topology));
    const Link& own = !link.or_from ? link : *oriented.find_link(link.name.value);
    co_await orient_far_link(pool, oriented, own, step_deadline(pool));
    auto report = co_await run_with_pool(pool, own, command);
    co_await pool.stop();
    co_return report;
}

}  // namespace sealane::simulation
