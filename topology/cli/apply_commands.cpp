// sealane topology plan and apply: the hosts become what the file says, one process after the
// other.

#include "topology/cli/cluster_contents.hpp"
#include "topology/cli/cluster_session.hpp"
#include "topology/cli/commands.hpp"
#include "topology/cli/health_wait.hpp"
#include "topology/cli/host_access.hpp"
#include "topology/cli/host_plan.hpp"
#include "topology/cli/link_choice.hpp"
#include "topology/cli/output.hpp"
#include "topology/cli/question.hpp"

#include <algorithm>

namespace sealane::topology {
namespace {

using runtime::Task;
using Plan = std::vector<PlannedProcess>;

// A broker that restarts reads its logs first.
constexpr Duration kUsualPatience = 5min;
constexpr Duration kLookPatience = 10s;

struct Planned {
    Topology topology;
    Plan processes;
    std::vector<PlannedContents> contents;
};

// A cluster of which a broker has still to be started need not answer yet.
void expect_to_start(Planned& planned, PlannedContents& contents) {
    const bool starts = std::ranges::any_of(planned.processes, [&](const PlannedProcess& one) {
        return one.process.cluster == contents.cluster && !one.trouble && !one.there.active;
    });
    if (!starts || !contents.trouble) return;
    contents.trouble.reset();
    const Cluster& cluster = *planned.topology.find_cluster(contents.cluster);
    contents.plan = plan_contents(contents.cluster, cluster.topics, cluster.quotas, {});
}

Task<Result<Planned>> look(CommandContext context) {
    SEALANE_CO_TRY(Topology topology, sound_topology(context, "no host was asked"));
    Planned planned{std::move(topology), {}, {}};
    SEALANE_CO_TRY(planned.processes, wanted_processes(planned.topology));
    co_await look_at_hosts(context, planned.topology, planned.processes);
    planned.contents =
        co_await look_at_contents(context, planned.topology, context.world.now() + kLookPatience);
    for (PlannedContents& one : planned.contents) expect_to_start(planned, one);
    co_return planned;
}

bool any_unknown(const Planned& planned) {
    const auto is_unknown = [](const auto& one) { return one.trouble.has_value(); };
    return std::ranges::any_of(planned.processes, is_unknown) ||
           std::ranges::any_of(planned.contents, is_unknown);
}
bool any_work(const Planned& planned) {
    return std::ranges::any_of(planned.processes, &PlannedProcess::has_work) ||
           std::ranges::any_of(planned.contents, &ContentPlan::has_work, &PlannedContents::plan);
}
std::string planned_text(const Planned& planned) {
    return contents_text(planned.contents) + plan_text(planned.processes);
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

class Application {
 public:
    Application(CommandContext context, const Planned& planned, Duration patience)
        : context_(context), planned_(planned), patience_(patience) {}

    Task<Status> run() {
        for (const PlannedProcess& one : planned_.processes) {
            if (context_.interrupted()) co_return fail(Error::stopped());
            if (one.has_work()) SEALANE_CO_CHECK(co_await change(one));
        }
        if (planned_.contents.empty()) co_return Status();
        co_return co_await fill_clusters();
    }

 private:
    [[nodiscard]] Instant limit() const { return context_.world.now() + patience_; }

    Task<Status> healthy(std::string cluster) {
        return wait_until_healthy(context_, planned_.topology, std::move(cluster), limit());
    }
    // Whether a broker behind this one has still to be started: without it the cluster may not
    // have its quorum.
    [[nodiscard]] bool others_start_later(const PlannedProcess& one) const {
        return std::any_of(
            planned_.processes.begin() + (&one - planned_.processes.data()) + 1,
            planned_.processes.end(),
            [&](const PlannedProcess& later) {
                return later.process.cluster == one.process.cluster && !later.there.active;
            }
        );
    }

    // Asked again: what has just been started has said nothing yet.
    Task<Status> fill_clusters() {
        auto all = co_await look_at_contents(
            context_, planned_.topology, context_.world.now() + kLookPatience
        );
        std::string impossible;
        for (PlannedContents& one : all) {
            if (one.trouble) co_return fail(one.trouble->in(one.cluster));
            if (!one.plan.impossible.empty()) impossible = one.plan.impossible.front();
            SEALANE_CO_CHECK(
                co_await change_contents(context_, planned_.topology, std::move(one), limit())
            );
        }
        if (!impossible.empty()) co_return fail(ErrorCode::kInvalidRequest, impossible);
        co_return Status();
    }

    Task<Status> change(const PlannedProcess& one) {
        const std::string& cluster = one.process.cluster;
        const bool is_broker = !cluster.empty() && one.action() != ServiceAction::kNone;
        // Nobody else may be away while a broker restarts.
        if (is_broker && one.there.active) SEALANE_CO_CHECK(co_await healthy(cluster));
        const auto done = co_await run_on_host(
            context_,
            planned_.topology.reach,
            one.process.host,
            change_script(one.process.unit, one.there, one.changed(), one.action()),
            limit()
        );
        if (!done) co_return fail(done.error().in(one.name + " on " + one.process.host));
        if (is_broker && !others_start_later(one)) SEALANE_CO_CHECK(co_await healthy(cluster));
        print(one.name + " on " + one.process.host + ": done\n");
        co_return Status();
    }

    CommandContext context_;
    const Planned& planned_;
    Duration patience_;
};

Task<ExitCode> apply(CommandContext context) {
    const auto deadline = command_deadline(context);
    if (!deadline) co_return refused(deadline.error());
    const Duration patience =
        context.invocation.has("timeout") ? *deadline - context.world.now() : kUsualPatience;
    const auto planned = co_await look(context);
    if (!planned) co_return refused(planned.error());
    print(planned_text(*planned));
    if (any_unknown(*planned)) {
        note("nothing was changed: first every host has to answer");
        co_return ExitCode::kUnreachable;
    }
    if (!any_work(*planned)) co_return ExitCode::kOk;
    if (const auto ends = co_await confirm(
            context, "Do it?", "sealane topology apply --yes " + planned->topology.file
        ))
        co_return *ends;
    Application application(context, *planned, patience);
    const Status done = co_await application.run();
    if (done) co_return ExitCode::kOk;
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
             "It stops at the first trouble, and goes on from there when it is typed again.",
         .flags = {"topology", "yes"},
         .arguments_min = 0,
         .arguments_max = 1,
         .body = apply},
    };
}

}  // namespace sealane::topology
