// sealane topology plan and apply: the hosts become what the file says, one process after the
// other.

#include "topology/cli/cluster_session.hpp"
#include "topology/cli/commands.hpp"
#include "topology/cli/confirmed_plan.hpp"
#include "topology/cli/link_choice.hpp"
#include "topology/cli/option_check.hpp"
#include "topology/cli/output.hpp"
#include "topology/cli/topology_source.hpp"
#include "topology/deploy/certificate_ends.hpp"
#include "topology/deploy/deployment.hpp"
#include "topology/deploy/domain_keys.hpp"
#include "topology/deploy/protection_wait.hpp"
#include "topology/links/link_status.hpp"

namespace sealane::topology {
namespace {

using runtime::Task;

// A broker that restarts reads its logs first.
constexpr Duration kUsualPatience = 5min;
constexpr Duration kProtectionTimeout = 2min;

// The finished steps of an apply are its result, so they go to stdout.
class PrintedSteps final : public ProgressSink {
 public:
    void done(std::string_view text) override { print(std::string(text) + "\n"); }
};

Task<Result<DeploymentPlan>> look(CommandContext context) {
    SEALANE_CO_TRY(Topology topology, sound_topology(context, "no host was contacted"));
    SEALANE_CO_CHECK(co_await check_broker_options(context.operation(), topology));
    for (const std::string& warning : certificate_warnings(topology, context.world.wall()))
        note(warning);
    Progress progress(context.invocation.enabled("quiet"));
    const std::string skipped = context.invocation.text("skip");
    if (!skipped.empty() && topology.find_cluster(skipped) == nullptr)
        co_return fail(ErrorCode::kBadConfig, "--skip: the topology has no cluster " + skipped);
    co_return co_await plan_deployment(context.operation(), std::move(topology), progress, skipped);
}

Task<ExitCode> plan(CommandContext context) {
    const auto planned = co_await look(context);
    if (!planned) co_return refused(planned.error());
    if (context.invocation.json()) {
        print_json(boost::json::object{
            {"processes", plan_json(planned->processes)},
            {"contents", contents_json(planned->contents)},
            {"pairs", pair_changes_json(planned->pairs)}
        });
    } else {
        print(planned_text(*planned));
    }
    if (any_unknown(*planned)) co_return ExitCode::kUnreachable;
    if (!planned->pairs.refusals.empty()) {
        note("`sealane topology apply` refuses this file because of the lines marked with !.");
        co_return ExitCode::kWouldChange;
    }
    if (!any_work(*planned)) co_return ExitCode::kOk;
    note("to do it: " + SuggestedCommand{"topology apply", {planned->topology.file}}.text());
    co_return ExitCode::kWouldChange;
}

bool is_same_deployment(const DeploymentPlan& confirmed, const DeploymentPlan& now) {
    return planned_text(confirmed) == planned_text(now);
}

Task<ExitCode> report_protection(
    CommandContext context, const Topology& topology, ProtectionGoals goals, Duration patience
) {
    const Instant deadline =
        context.world.now() + (context.invocation.has("timeout") ? patience : kProtectionTimeout);
    ExitCode code = ExitCode::kOk;
    for (const auto& [pair, goal] : goals) {
        if (goal != ProtectionGoal::kReport && !context.invocation.enabled("quiet"))
            note("waiting for the standby of pair " + pair);
        const ProtectionOutcome outcome = co_await wait_until_protected(
            context.operation(), topology, *topology.find_pair(pair), goal, deadline
        );
        if (context.interrupted()) co_return ExitCode::kInterrupted;
        print(outcome.text);
        if (outcome.has_failed) code = ExitCode::kUnhealthy;
    }
    co_return code;
}

// A source whose brokers were all down may have come back empty, or from a snapshot.
Task<void> note_needed_renewals(CommandContext context, const DeploymentPlan& planned) {
    std::set<std::string> started;
    for (const PlannedProcess& one : planned.processes) started.insert(one.process.cluster);
    for (const PlannedProcess& one : planned.processes)
        if (one.there.active || one.trouble) started.erase(one.process.cluster);
    ClusterPool pool = open_pool(context, planned.topology);
    const Instant deadline = context.world.now() + 10s;
    for (const Link& link : planned.topology.links) {
        // A target that has just started too is usually new.
        if (link.kind != LinkKind::kAggregate || !started.contains(link.from.value) ||
            started.contains(link.to.value))
            continue;
        const LinkStatus status = co_await link_status(pool, link, deadline);
        if (status.verdict == LinkHealth::kBroken)
            note("link " + status.link + " is " + status.verdict_and_cause());
    }
    co_await pool.stop();
}

Task<ExitCode> apply(CommandContext context) {
    const auto deadline = command_deadline(context);
    if (!deadline) co_return refused(deadline.error());
    const Duration patience =
        context.invocation.has("timeout") ? *deadline - context.world.now() : kUsualPatience;
    auto planned = co_await look(context);
    if (!planned) co_return refused(planned.error());
    print(planned_text(*planned));
    if (is_blocked(*planned)) {
        note(
            "Nothing was changed, because every host has to answer first. If a site is down, pass "
            "--skip=CLUSTER."
        );
        co_return ExitCode::kUnreachable;
    }
    if (const auto& refusals = planned->pairs.refusals; !refusals.empty())
        co_return refused({ErrorCode::kBadConfig, "nothing was changed: " + refusals.front()});
    if (const Status valid = check_none_expired(planned->processes, context.world.wall()); !valid)
        co_return refused(valid.error());
    const ExitCode success = any_unknown(*planned) ? ExitCode::kUnreachable : ExitCode::kOk;
    if (any_work(*planned)) {
        const auto ends = co_await confirm_plan<DeploymentPlan>(
            context, "Do it?", *planned, [&context] { return look(context); }, is_same_deployment
        );
        if (ends) co_return *ends;
    }
    for (const std::string& warning : mark_viewers(planned->topology)) note(warning);
    const ProtectionGoals goals = co_await protection_goals(context.world, *planned);
    PrintedSteps steps;
    Status done;
    if (any_work(*planned))
        done = co_await run_deployment(context.operation(), *planned, patience, steps);
    if (done && any_work(*planned)) co_await note_needed_renewals(context, *planned);
    if (done && success == ExitCode::kOk)
        co_return co_await report_protection(context, planned->topology, goals, patience);
    if (done && any_work(*planned))
        note("everything else is applied; rerun when the skipped hosts are back");
    if (done) co_return success;
    print_error(done.error());
    note("Finished steps stay in effect. To resume, rerun the command.");
    co_return exit_code_for(done.error());
}

}  // namespace

std::vector<CommandSpec> apply_commands() {
    return {
        {.words = "topology plan",
         .arguments = "[FILE]",
         .summary = "Show what `topology apply` would change on each host",
         .details = "Compares the topology file with the configurations, keys and services of "
                    "every host, and with the\n"
                    "topics and quotas of the clusters. Hosts are reached by ssh, or by the file's "
                    "`reach` command.\n"
                    "Nothing is changed. The exit code is 0 if everything matches the file, 2 if "
                    "something would\n"
                    "change, and 4 if a host or cluster did not answer.",
         .flags = {"topology", "skip"},
         .arguments_min = 0,
         .arguments_max = 1,
         .body = plan},
        {.words = "topology apply",
         .arguments = "[FILE]",
         .summary = "Deploy the topology to its hosts, one process at a time",
         .details = "Shows the plan and asks for confirmation, then copies each process's files to "
                    "/etc/sealane. A\n"
                    "broker whose configuration has changed is restarted. A mirror keeps running "
                    "and restarts only the\n"
                    "links that have changed. Before and after each broker restart the command "
                    "waits up to --timeout\n"
                    "(default 5m) for a healthy cluster. Topics and quotas come last. The command "
                    "stops at the first\n"
                    "error; rerun it to resume.\n"
                    "The broker that the package has started is replaced if it has no topics.\n"
                    "At the end, the command waits up to --timeout (default 2m) until each pair is "
                    "protected, or says\n"
                    "why it is not. The exit code is 10 if a pair of new clusters cannot fail over "
                    "by then.\n"
                    "Replicated topics are created and changed at the current primary of their "
                    "link. An old primary\n"
                    "that is down is skipped and named, with exit code 4.\n"
                    "A pair that the file no longer has is removed from its clusters, and a mirror "
                    "without links is stopped.",
         .flags = {"topology", "skip", "yes"},
         .arguments_min = 0,
         .arguments_max = 1,
         .body = apply},
    };
}

}  // namespace sealane::topology
