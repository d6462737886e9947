// sealane topology plan and apply: the hosts become what the file says, one process after the
// other.

#include "topology/cli/cluster_session.hpp"
#include "topology/cli/commands.hpp"
#include "topology/cli/link_choice.hpp"
#include "topology/cli/output.hpp"
#include "topology/cli/question.hpp"
#include "topology/deploy/deployment.hpp"

namespace sealane::topology {
namespace {

using runtime::Task;

// A broker that restarts reads its logs first.
constexpr Duration kUsualPatience = 5min;

// The finished steps of an apply are its result, so they go to stdout.
class PrintedSteps final : public ProgressSink {
 public:
    void done(std::string_view text) override { print(std::string(text) + "\n"); }
};

Task<Result<DeploymentPlan>> look(CommandContext context) {
    SEALANE_CO_TRY(Topology topology, sound_topology(context, "no host was asked"));
    Progress progress(context.invocation.enabled("quiet"));
    co_return co_await plan_deployment(context.operation(), std::move(topology), progress);
}

Task<ExitCode> plan(CommandContext context) {
    const auto planned = co_await look(context);
    if (!planned) co_return refused(planned.error());
    if (context.invocation.json()) {
        print_json(boost::json::object{
            {"processes", plan_json(planned->processes)},
            {"contents", contents_json(planned->contents)}
        });
    } else {
        print(planned_text(*planned));
    }
    if (any_unknown(*planned)) co_return ExitCode::kUnreachable;
    if (!any_work(*planned)) co_return ExitCode::kOk;
    note("to do it: sealane topology apply " + planned->topology.file);
    co_return ExitCode::kWouldChange;
}

Task<ExitCode> apply(CommandContext context) {
    const auto deadline = command_deadline(context);
    if (!deadline) co_return refused(deadline.error());
    const Duration patience =
        context.invocation.has("timeout") ? *deadline - context.world.now() : kUsualPatience;
    const auto planned = co_await look(context);
    if (!planned) co_return refused(planned.error());
    print(planned_text(*planned));
    if (is_blocked(*planned)) {
        note("nothing was changed: first every host has to answer");
        co_return ExitCode::kUnreachable;
    }
    const ExitCode success = any_unknown(*planned) ? ExitCode::kUnreachable : ExitCode::kOk;
    if (!any_work(*planned)) co_return success;
    if (const auto ends = co_await confirm(
            context, "Do it?", "sealane topology apply --yes " + planned->topology.file
        ))
        co_return *ends;
    PrintedSteps steps;
    const Status done = co_await run_deployment(context.operation(), *planned, patience, steps);
    if (done && success != ExitCode::kOk)
        note("everything else is applied; rerun when the skipped hosts are back");
    if (done) co_return success;
    print_error(done.error());
    note("what is done stays done; the same command goes on from here");
    co_return exit_code_for(done.error());
}

}  // namespace

std::vector<CommandSpec> apply_commands() {
    return {
        {.words = "topology plan",
         .arguments = "[FILE]",
         .summary = "Show what would change on which host",
         .details =
             "Compares configurations and keys in /etc/sealane of every host, and whether the "
             "services run,\n"
             "with the file; topics and quotas that it names with those of the clusters. Hosts are "
             "reached by\n"
             "ssh, or as `reach` in the file says. Changes nothing. Exit code 0 when all is as the "
             "file says,\n"
             "2 when something would change, 4 when a host or cluster did not answer.",
         .flags = {"topology"},
         .arguments_min = 0,
         .arguments_max = 1,
         .body = plan},
        {.words = "topology apply",
         .arguments = "[FILE]",
         .summary = "Make the hosts what the file says, one after the other",
         .details =
             "Shows the plan and asks. Then each process gets its files. A broker with another "
             "configuration\n"
             "restarts; a mirror goes on, and only links that changed begin anew. Between two "
             "brokers the cluster\n"
             "has to be healthy again, for which each time --timeout is waited (5m). Topics and "
             "quotas come last.\n"
             "It stops at the first trouble, and goes on from there when it is typed again.\n"
             "Replicated topics are created and changed at the current primary of their link. An "
             "old primary that is\n"
             "down is skipped and named, with exit code 4.",
         .flags = {"topology", "yes"},
         .arguments_min = 0,
         .arguments_max = 1,
         .body = apply},
    };
}

}  // namespace sealane::topology
