// sealane site switchover, failover.

#include "topology/cli/cluster_session.hpp"
#include "topology/cli/commands.hpp"
#include "topology/cli/confirmed_plan.hpp"
#include "topology/cli/everyday/client_commands.hpp"
#include "topology/cli/link_choice.hpp"
#include "topology/cli/output.hpp"
#include "topology/cli/topology_source.hpp"
#include "topology/drill/group_kinds_check.hpp"
#include "topology/recovery/same_decision.hpp"
#include "topology/recovery/site_report.hpp"

#include <algorithm>

namespace sealane::topology {
namespace {

using runtime::Task;

ExitCode site_exit_code(const SitePlan& done) {
    const auto has = [&done](SiteMove::State state) {
        return std::ranges::find(done.moves, state, &SiteMove::state) != done.moves.end();
    };
    if (done.moves.empty()) return ExitCode::kFailed;
    // After a switchover, synchronous writes wait for the old primary's rejoin.
    const auto blocks_writes = [&done](const SiteMove& move) {
        return done.order.kind == SiteOrder::Kind::kSwitchover &&
               move.state == SiteMove::State::kMoved &&
               (move.needs_rejoin || (move.switchover && !move.switchover->blocked_writes.empty())
               ) &&
               !move.link->synchronous.include.empty();
    };
    if (done.is_complete() && std::ranges::none_of(done.moves, blocks_writes) &&
        std::ranges::none_of(done.moves, &SiteMove::is_worse_than_planned))
        return ExitCode::kOk;
    if (has(SiteMove::State::kUnfinished)) return ExitCode::kUnreachable;
    return has(SiteMove::State::kMoved) ? ExitCode::kObjectiveMissed : ExitCode::kFailed;
}

Task<ExitCode> move_site(CommandContext context, ClusterPool& pool, SiteOrder order) {
    const Invocation& asked = context.invocation;
    auto plan = co_await plan_site(pool, order);
    if (!plan) co_return refused(plan.error());
    if (std::ranges::any_of(plan->moves, &SiteMove::is_new)) {
        const std::string text = site_plan_text(*plan);
        note(std::string_view(text).substr(0, text.size() - 1));
        for (const SiteMove& move : plan->moves)
            if (move.is_new() && order.kind == SiteOrder::Kind::kSwitchover)
                co_await warn_of_clients_left_behind(pool, *move.link);
            else if (move.is_new())
                std::ranges::for_each(co_await groups_left_behind(pool, *move.link), note);
        const std::string verb = order.kind == SiteOrder::Kind::kFailover ? "Fail" : "Switch";
        const auto end = co_await confirm_plan<SitePlan>(
            context,
            verb + " over, away from " + order.datacenter + "?",
            *plan,
            [&] { return plan_site(pool, order); },
            is_same_site_move
        );
        if (end) co_return *end;
    }
    SiteHooks hooks;
    hooks.interrupted = context.interrupted;
    hooks.opened = [](const SiteMove& move) {
        note(subject_of(move) + ": " + move.link->to.value + " is the primary now");
    };
    const SitePlan done = co_await run_site(pool, *std::move(plan), std::move(hooks));
    if (asked.json()) {
        print_json(site_json(done));
    } else {
        print(site_outcome_text(done));
    }
    const ExitCode code = site_exit_code(done);
    if (code == ExitCode::kUnreachable) note("To resume, rerun: " + asked.command_line());
    co_return code;
}

template <SiteOrder::Kind kKind>
Task<ExitCode> on_site(CommandContext context) {
    const Invocation& asked = context.invocation;
    const auto topology = command_topology(context);
    if (!topology) co_return refused(topology.error());
    const auto deadline = command_deadline(context);
    if (!deadline) co_return refused(deadline.error());
    SiteOrder order{kKind, asked.arguments.front()};
    order.options = {
        asked.enabled("force"), asked.enabled("other-side-is-off"), asked.enabled("was-waived")
    };
    if (asked.enabled("delete-stale-copies")) order.stale = StaleCopies::kDelete;
    order.timeout = *deadline - context.world.now();
    ClusterPool pool = open_pool(context, *topology);
    const ExitCode code = co_await move_site(context, pool, std::move(order));
    co_await pool.stop();
    co_return code;
}

}  // namespace

std::vector<CommandSpec> site_commands() {
    return {
        {.words = "site switchover",
         .arguments = "DATACENTER",
         .summary = "Move every primary out of a datacenter without losing records",
         .details = "Checks every pair and replica link whose primary is in DATACENTER, asks once, "
                    "and switches them over\n"
                    "at the same time. If one check fails, no switchover is started. Rerun the "
                    "command to resume it.\n"
                    "The exit code is 0 if no primary is left, 1 if none was moved, 3 if only some "
                    "were, and 4 if a\n"
                    "switchover is unfinished.",
         .flags = {"topology", "yes", "delete-stale-copies"},
         .arguments_min = 1,
         .arguments_max = 1,
         .body = on_site<SiteOrder::Kind::kSwitchover>},
        {.words = "site failover",
         .arguments = "DATACENTER",
         .summary = "Fail over every primary of a lost datacenter",
         .details =
             "Shows what each pair and replica link whose primary is in DATACENTER would "
             "lose, asks once, and\n"
             "fails them over at the same time. One that cannot fail over does not hold up "
             "the others. A primary\n"
             "that still answers is left alone, unless --force is given. Rerun the command "
             "to resume it. The\n"
             "exit codes are those of `sealane site switchover`; 3 also means that a pair left "
             "sync after its preview.",
         .flags = {"topology", "yes", "force", "other-side-is-off", "was-waived"},
         .arguments_min = 1,
         .arguments_max = 1,
         .body = on_site<SiteOrder::Kind::kFailover>},
    };
}

}  // namespace sealane::topology
