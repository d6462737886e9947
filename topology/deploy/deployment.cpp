#include "topology/deploy/deployment.hpp"

#include "topology/deploy/health_wait.hpp"
#include "topology/deploy/host_access.hpp"

#include <algorithm>

namespace sealane::topology {
namespace {

using runtime::Task;

constexpr Duration kLookPatience = 10s;

// A cluster of which a broker has still to be started need not answer yet.
void expect_to_start(DeploymentPlan& planned, PlannedContents& contents) {
    const bool starts = std::ranges::any_of(planned.processes, [&](const PlannedProcess& one) {
        return one.process.cluster == contents.cluster && !one.trouble && !one.there.active;
    });
    if (!starts || !contents.trouble) return;
    contents.trouble.reset();
    const Cluster& cluster = *planned.topology.find_cluster(contents.cluster);
    contents.plan = plan_contents(contents.cluster, cluster.topics, cluster.quotas, {});
}

class Application {
 public:
    Application(
        OperationContext context,
        const DeploymentPlan& planned,
        Duration patience,
        ProgressSink& progress
    )
        : context_(context), planned_(planned), patience_(patience), progress_(progress) {}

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
            SEALANE_CO_CHECK(co_await change_contents(
                context_, planned_.topology, std::move(one), progress_, limit()
            ));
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
        progress_.done(one.name + " on " + one.process.host + ": done");
        co_return Status();
    }

    OperationContext context_;
    const DeploymentPlan& planned_;
    Duration patience_;
    ProgressSink& progress_;
};

}  // namespace

Task<Result<DeploymentPlan>> plan_deployment(
    OperationContext context, Topology topology, ProgressSink& progress
) {
    DeploymentPlan planned{std::move(topology), {}, {}};
    SEALANE_CO_TRY(planned.processes, wanted_processes(planned.topology));
    co_await look_at_hosts(context, planned.topology, planned.processes, progress);
    planned.contents =
        co_await look_at_contents(context, planned.topology, context.world.now() + kLookPatience);
    for (PlannedContents& one : planned.contents) expect_to_start(planned, one);
    co_return planned;
}

Task<Status> run_deployment(
    OperationContext context,
    const DeploymentPlan& planned,
    Duration patience,
    ProgressSink& progress
) {
    Application application(context, planned, patience, progress);
    co_return co_await application.run();
}

bool any_unknown(const DeploymentPlan& planned) {
    const auto is_unknown = [](const auto& one) { return one.trouble.has_value(); };
    return std::ranges::any_of(planned.processes, is_unknown) ||
           std::ranges::any_of(planned.contents, is_unknown);
}

bool any_work(const DeploymentPlan& planned) {
    return std::ranges::any_of(planned.processes, &PlannedProcess::has_work) ||
           std::ranges::any_of(planned.contents, &ContentPlan::has_work, &PlannedContents::plan);
}

std::string planned_text(const DeploymentPlan& planned) {
    return contents_text(planned.contents) + plan_text(planned.processes);
}

}  // namespace sealane::topology
