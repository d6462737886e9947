// sealane topology plan and apply: the hosts become what the file says, one process after the
// other.

#include "common/config/yaml.hpp"
#include "topology/base/response_timeout.hpp"
#include "topology/cli/backup/tier_init.hpp"
#include "topology/cli/cluster_session.hpp"
#include "topology/cli/commands.hpp"
#include "topology/cli/deploy/option_check.hpp"
#include "topology/cli/interruption.hpp"
#include "topology/cli/link_choice.hpp"
#include "topology/cli/output.hpp"
#include "topology/cli/recovery/confirmed_plan.hpp"
#include "topology/cli/topology_source.hpp"
#include "topology/deploy/certificates/certificate_ends.hpp"
#include "topology/deploy/certificates/domain_keys.hpp"
#include "topology/deploy/clusters/protection_wait.hpp"
#include "topology/deploy/deployment_report.hpp"
#include "topology/links/far_status.hpp"
#include "topology/links/link_status.hpp"

#include <filesystem>

namespace sealane::topology {
namespace {

using runtime::Task;

// A broker that restarts reads its logs first.
constexpr Duration kUsualPatience = 5min;
constexpr Duration kProtectionTimeout = 2min;

// The finished steps of an apply are its result, so they go to stdout.
class PrintedSteps final : public ProgressSink {
 public:
    void update(std::string_view text) override { note(std::string(text)); }
    void done(std::string_view text) override { print(std::string(text) + "\n"); }
};

DeploymentOptions deployment_options(const Invocation& invocation) {
    const auto names = [&invocation](std::string_view flag) {
        const std::vector<std::string> given = invocation.list(flag);
        std::set<std::string> unique(given.begin(), given.end());
        unique.erase("");
        return unique;
    };
    return {
        names("skip"), names("forget"), names("readmit"), names("undo"), {}, names("tier-moved")
    };
}

// A pipe can be read only once.
FileValues values_of_file(const std::string& file) {
    std::error_code unknown;
    if (!std::filesystem::is_regular_file(file, unknown)) return {};
    return file_values(read_text_file(file, config::kYamlBytesMax).value_or(""));
}

// Scripts and the logs of pipelines always get the changed lines.
void print_deployment(const Invocation& invocation, const DeploymentPlan& planned) {
    const bool is_brief = on_terminal() && !invocation.enabled("diff");
    print(planned_text(planned, is_brief ? PlanDetail::kSummary : PlanDetail::kDiff));
}

Task<Result<Topology>> checked_topology(CommandContext context) {
    const Invocation& asked = context.invocation;
    if (asked.arguments.empty() && !asked.has("topology") && demo_home(asked).exists())
        co_return fail(
            ErrorCode::kBadConfig,
            "no topology file was named, and a demo cannot apply changes. Name a file with hosts, "
            "or run `" +
                SuggestedCommand{"demo down", {}, {{"purge"}}}.text() +
                "`, which deletes the demo's data, and start a demo from the changed file"
        );
    SEALANE_CO_TRY(Topology topology, sound_topology(context, "no host was contacted"));
    SEALANE_CO_CHECK(co_await check_broker_options(context.operation(), topology));
    SEALANE_CO_CHECK(co_await check_tier_lifecycles(context.world, topology));
    for (const std::string& warning : certificate_warnings(topology, context.world.wall()))
        note(warning);
    co_return topology;
}

Task<Result<DeploymentPlan>> plan_with_hosts(CommandContext context, Topology topology) {
    Progress progress(context.invocation.enabled("quiet"));
    DeploymentOptions options = deployment_options(context.invocation);
    options.values = values_of_file(topology.file);
    co_return co_await plan_deployment(
        context.operation(), std::move(topology), progress, std::move(options)
    );
}

Task<Result<DeploymentPlan>> look(CommandContext context) {
    SEALANE_CO_TRY(Topology topology, co_await checked_topology(context));
    co_return co_await plan_with_hosts(context, std::move(topology));
}

Task<ExitCode> show_viewer_plan(CommandContext context, const Topology& topology) {
    const ViewerPlan planned = co_await plan_as_viewer(context.operation(), topology);
    if (context.invocation.json()) {
        print_json(planned_json(planned));
    } else {
        print(planned_text(planned));
    }
    co_return ExitCode::kUnreachable;
}

void note_outdated_pods(const DeploymentPlan& planned) {
    if (!planned.pods.unknown.empty())
        note(
            "To compare a pod, this machine must reach its admin port; see the chart's "
            "networkPolicy.monitoring."
        );
    if (!planned.pods.found.empty())
        note(
            "`sealane topology apply` changes no pod; for each one, " +
            planned.pods.found.front().next
        );
}

Task<ExitCode> plan(CommandContext context) {
    auto topology = co_await checked_topology(context);
    if (!topology) co_return refused(topology.error());
    if (has_only_viewer_keys(*topology)) co_return co_await show_viewer_plan(context, *topology);
    const auto planned = co_await plan_with_hosts(context, *std::move(topology));
    if (!planned) co_return refused(planned.error());
    if (context.invocation.json()) {
        print_json(planned_json(*planned));
    } else {
        print_deployment(context.invocation, *planned);
    }
    if (!planned->pairs.refusals.empty()) {
        note("`sealane topology apply` refuses this file because of the lines marked with !.");
        if (context.invocation.enabled("exit-code")) co_return ExitCode::kUnhealthy;
    }
    if (any_pending(*planned) && !planned->work.needs_second_round)
        co_return ExitCode::kUnreachable;
    if (!planned->pairs.refusals.empty()) co_return ExitCode::kWouldChange;
    note_outdated_pods(*planned);
    if (!any_work(*planned) && !planned->pods.found.empty()) co_return ExitCode::kWouldChange;
    if (!any_work(*planned))
        co_return planned->pods.unknown.empty() ? ExitCode::kOk : ExitCode::kUnreachable;
    note("to do it: " + SuggestedCommand{"topology apply", {planned->topology.file}}.text());
    co_return ExitCode::kWouldChange;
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
        if (goal != ProtectionGoal::kReport)
            print(co_await await_far_links(context.operation(), topology, *topology.find_pair(pair))
            );
    }
    co_return code;
}

// A source whose brokers were all down may have come back empty, or from a snapshot.
Task<void> note_needed_renewals(CommandContext context, const DeploymentPlan& planned) {
    std::set<std::string> started;
    for (const PlannedProcess& one : planned.hosts.processes) started.insert(one.process.cluster);
    for (const PlannedProcess& one : planned.hosts.processes)
        if (!one.is_retired && (one.there.active || one.trouble))
            started.erase(one.process.cluster);
    ClusterPool pool = open_pool(context, planned.topology);
    const Instant deadline = context.world.now() + ResponseTimeout(10s);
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

Status check_deployable(const DeploymentPlan& planned, WallTime now) {
    if (const auto& refusals = planned.pairs.refusals; !refusals.empty())
        return fail(ErrorCode::kBadConfig, "nothing was changed: " + refusals.front());
    return check_none_expired(planned.hosts.processes, now);
}

// Afterwards, `planned` is the plan of the last round.
Task<Status> run_rounds(CommandContext context, DeploymentPlan& planned, Duration patience) {
    // One round each starts stopped brokers, grows a single broker, and adds its voters.
    constexpr int kMostRounds = 3;
    PrintedSteps steps;
    SEALANE_CO_CHECK(co_await run_deployment(context.operation(), planned, patience, steps));
    if (any_work(planned)) co_await note_needed_renewals(context, planned);
    for (int round = 1; planned.work.needs_second_round; ++round) {
        if (round == kMostRounds)
            co_return fail(
                ErrorCode::kDeadlineExceeded, "a broker stops after each start; see its log"
            );
        ProgressSink quiet;
        const std::int64_t revision = planned.hosts.file.revision;
        const DeploymentOptions given = deployment_options(context.invocation);
        const DeploymentOptions options{
            given.skipped, {}, {}, given.undone, planned.hosts.file.topology, given.moved_tiers
        };
        SEALANE_CO_TRY(
            planned, co_await plan_deployment(context.operation(), planned.topology, quiet, options)
        );
        if (planned.hosts.file.revision != revision)
            co_return fail(ErrorCode::kInvalidRequest, "another file was applied meanwhile");
        if (!planned.pairs.refusals.empty())
            co_return fail(ErrorCode::kBadConfig, planned.pairs.refusals.front());
        if (any_work(planned)) print_deployment(context.invocation, planned);
        SEALANE_CO_CHECK(co_await run_deployment(context.operation(), planned, patience, steps));
    }
    co_return Status();
}

Task<ExitCode> apply(CommandContext context) {
    const auto deadline = command_deadline(context);
    if (!deadline) co_return refused(deadline.error());
    const Duration patience =
        context.invocation.has("timeout") ? *deadline - context.world.now() : kUsualPatience;
    ResponseTimeout::follow(patience, kUsualPatience);
    auto planned = co_await look(context);
    if (!planned) co_return refused(planned.error());
    print_deployment(context.invocation, *planned);
    if (const Status valid = check_deployable(*planned, context.world.wall()); !valid)
        co_return refused(valid.error());
    if (any_work(*planned)) {
        const auto ends = co_await confirm_plan<DeploymentPlan>(
            context, "Do it?", *planned, [&context] { return look(context); }, is_same_deployment
        );
        if (ends) co_return *ends;
    }
    for (const std::string& warning : mark_viewers(planned->topology)) note(warning);
    const ProtectionGoals goals = co_await protection_goals(context.world, *planned);
    const std::vector<std::string> notices = bootstrap_notices(*planned);
    set_interruption_note(
        "The topology may be only partly applied. To resume, rerun the command; its lock expires "
        "within 90 s."
    );
    const Status done = co_await run_rounds(context, *planned, patience);
    forget_interruption_note();
    for (const std::string& notice : notices) note(notice);
    note_outdated_pods(*planned);
    if (done && !any_pending(*planned))
        co_return co_await report_protection(context, planned->topology, goals, patience);
    if (done) {
        if (any_work(*planned)) print("\n" + pending_text(*planned));
        note("Everything that is not pending is applied. Rerun the command when the cause is fixed."
        );
        co_return ExitCode::kUnreachable;
    }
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
         .details =
             "Compares the topology file with the configurations, keys and services of "
             "every host, and with the\n"
             "topics and quotas of the clusters. Hosts are reached by ssh, or by the file's "
             "`reach` command.\n"
             "Nothing is changed. The exit code is 0 if everything matches the file, 2 if "
             "something would\n"
             "change, and 4 if something would stay pending, as on a host that does not answer.\n"
             "It is also 2 if a pod runs with another configuration, and 4 if a pod could not be "
             "compared.\n"
             "With --exit-code, it is 10 if `topology apply` would refuse the file.\n"
             "With only a viewer's key, it compares what the clusters show to a viewer, and exits "
             "with 4.",
         .flags =
             {"topology", "diff", "skip", "forget", "readmit", "undo", "tier-moved", "exit-code"},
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
                    "links that have changed. Voters follow edits, and brokers, mirrors and "
                    "pairs that have left it\n"
                    "are retired; their data stays. Topics and quotas come last.\n"
                    "A step runs only if it costs no quorum, min.insync.replicas or last mirror. "
                    "Other steps, and hosts\n"
                    "that do not answer, stay pending, with exit code 4. Each wait for a broker "
                    "takes up to --timeout\n"
                    "(default 5m). The command stops at the first error; rerun it to resume.\n"
                    "A file that lacks the changes of others is refused, and so are older "
                    "certificates; see --undo.\n"
                    "The broker that the package has started is replaced if it has no topics.\n"
                    "At the end, the command waits up to --timeout (default 2m) until each pair is "
                    "protected, or says\n"
                    "why it is not. The exit code is 10 if a pair of new clusters cannot fail over "
                    "by then.\n"
                    "Replicated topics are created and changed at the current primary of their "
                    "link.",
         .flags = {"topology", "diff", "skip", "forget", "readmit", "undo", "tier-moved", "yes"},
         .arguments_min = 0,
         .arguments_max = 1,
         .body = apply},
    };
}

}  // namespace sealane::topology
