// The recovery verbs for a site. Its primaries leave together under one plan. They return one at a
// time, because each rejoin has a plan of its own to confirm.

#include "topology/cli/cluster_session.hpp"
#include "topology/cli/output.hpp"
#include "topology/cli/recovery/confirmed_plan.hpp"
#include "topology/cli/recovery/recovery_verbs.hpp"
#include "topology/cli/topics/client_commands.hpp"
#include "topology/cli/topology_source.hpp"
#include "topology/drill/group_kinds_check.hpp"
#include "topology/recovery/failback.hpp"
#include "topology/recovery/same_decision.hpp"
#include "topology/recovery/site_report.hpp"

#include <boost/json/array.hpp>

#include <algorithm>

namespace sealane::topology {
namespace {

using runtime::Task;

ExitCode site_exit_code(const SitePlan& done) {
    const auto has = [&done](SiteMove::State state) {
        return std::ranges::find(done.moves, state, &SiteMove::state) != done.moves.end();
    };
    if (done.moves.empty()) return ExitCode::kFailed;
    if (done.is_complete() && !done.has_incomplete_switchover() &&
        std::ranges::none_of(done.moves, &SiteMove::is_worse_than_planned))
        return ExitCode::kOk;
    if (has(SiteMove::State::kUnfinished)) return ExitCode::kUnreachable;
    const bool has_moved = has(SiteMove::State::kMoved) ||
                           std::ranges::any_of(done.moves, &SiteMove::has_registry_problem) ||
                           done.has_incomplete_switchover();
    return has_moved ? ExitCode::kObjectiveMissed : ExitCode::kFailed;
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

// One that fails does not hold up the others. The exit code is that of the first failure, or 3 if
// only some have succeeded.
Task<ExitCode> return_to_site(
    CommandContext context, ClusterPool& pool, SiteOrder site, RecoveryVerb verb
) {
    const bool rejoins = verb == RecoveryVerb::kRejoin;
    Result<std::vector<Subject>> subjects;
    if (rejoins) {
        subjects = co_await rejoins_at_site(pool, site);
    } else {
        subjects = failbacks_to_site(pool.topology(), site);
    }
    if (!subjects) co_return refused(subjects.error());
    const Invocation as_text = without_json(context.invocation);
    const CommandContext step{context.world, as_text, context.interrupted};
    boost::json::array results;
    std::vector<ExitCode> failures;
    for (const Subject& one : *subjects) {
        if (context.interrupted()) co_return ExitCode::kInterrupted;
        print(std::string(name_of(one.kind)) + " " + one.name + ":\n");
        const auto recover = one.kind == Subject::Kind::kPair ? recover_pair : recover_link;
        const ExitCode code = co_await recover(step, pool.topology(), one.name, verb);
        results.push_back(boost::json::object{
            {name_of(one.kind), one.name}, {"exit_code", static_cast<int>(code)}
        });
        if (code != ExitCode::kOk) failures.push_back(code);
    }
    const std::string operation = rejoins ? "rejoin" : "failback";
    if (subjects->empty())
        print(
            "No primary of " + site.datacenter + " has been replaced, so nothing has to rejoin.\n"
        );
    if (!failures.empty())
        note(
            "The " + operation + " of " + site.datacenter +
            " is incomplete: " + std::to_string(failures.size()) + " of " +
            std::to_string(subjects->size()) + " not done."
        );
    if (context.invocation.json())
        print_json(boost::json::object{
            {site.is_cluster ? "cluster" : "datacenter", site.datacenter},
            {"operation", operation},
            {"complete", failures.empty()},
            {"results", std::move(results)}
        });
    if (failures.empty()) co_return ExitCode::kOk;
    const bool is_partial =
        failures.size() < subjects->size() && failures.front() != ExitCode::kUsage;
    co_return is_partial ? ExitCode::kObjectiveMissed : failures.front();
}

}  // namespace

Task<ExitCode> recover_site(
    CommandContext context, const Topology& topology, Subject site, RecoveryVerb verb
) {
    const Invocation& asked = context.invocation;
    const auto deadline = command_deadline(context);
    if (!deadline) co_return refused(deadline.error());
    const bool is_lost = verb == RecoveryVerb::kFailover;
    SiteOrder order{is_lost ? SiteOrder::Kind::kFailover : SiteOrder::Kind::kSwitchover, site.name};
    order.is_cluster = site.kind == Subject::Kind::kCluster;
    order.options = {
        asked.enabled("force"), asked.enabled("other-side-is-off"), asked.enabled("was-waived")
    };
    order.down = asked.list("down");
    if (asked.enabled("delete-stale-copies")) order.stale = StaleCopies::kDelete;
    order.timeout = *deadline - context.world.now();
    ClusterPool pool = open_pool(context, topology);
    const ExitCode code = co_await (
        is_lost || verb == RecoveryVerb::kSwitchover ? move_site(context, pool, order)
                                                     : return_to_site(context, pool, order, verb)
    );
    co_await pool.stop();
    co_return code;
}

}  // namespace sealane::topology
