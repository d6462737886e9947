// run_deployment: performs the planned steps.

#include "topology/base/response_timeout.hpp"
#include "topology/base/suggested_command.hpp"
#include "topology/deploy/clusters/cluster_steps.hpp"
#include "topology/deploy/clusters/pair_offsets.hpp"
#include "topology/deploy/clusters/pair_removal.hpp"
#include "topology/deploy/clusters/unfinished_mark.hpp"
#include "topology/deploy/deployment.hpp"
#include "topology/deploy/hosts/host_access.hpp"
#include "topology/deploy/hosts/host_facts.hpp"
#include "topology/deploy/steps/step_safety.hpp"
#include "topology/links/cluster_access.hpp"
#include "topology/links/mirror_word.hpp"
#include "topology/links/who_asks.hpp"

#include <algorithm>

namespace sealane::topology {
namespace {

using runtime::Task;

constexpr Duration kCheckServicesEvery = 10s;

constexpr const char* kCheckBrokerService = R"sh({
case $(systemctl is-active sealane-broker) in failed | inactive)
    last=$(journalctl --quiet --lines=1 --output=cat _SYSTEMD_UNIT=sealane-broker.service 2>/dev/null)
    echo "the broker has exited${last:+ with: $last}; see journalctl -u sealane-broker there" >&2
    exit 3
esac
} </dev/null
)sh";

Task<bool> is_listening(runtime::World& world, std::string address, Instant deadline) {
    const auto endpoint = runtime::Endpoint::parse(address);
    if (!endpoint) co_return false;
    co_return (co_await world.network().connect(*endpoint, {}, deadline)).has_value();
}

std::string script_of_step(StepKind kind, const PlannedProcess& one) {
    const auto script = [&one](const std::vector<const WantedFile*>& files, ServiceAction action) {
        return change_script(one.process.unit, one.data_dir, one.there, files, action);
    };
    if (kind == StepKind::kRenewCertificates)
        return script(renewed_certificates(one), ServiceAction::kNone);
    if (kind == StepKind::kResume) return script(renewed_certificates(one), ServiceAction::kStart);
    // An earlier step may have resumed a broker that the plan saw stopped.
    return script(
        one.changed(), kind == StepKind::kRestart ? ServiceAction::kRestart : one.action()
    );
}

void add_clusters_of(
    const Topology& topology, const ProcessFacts& one, std::set<std::string>& all
) {
    for (const Cluster& cluster : topology.clusters)
        if (one.cluster.empty() ? cluster.domain == one.domain : cluster.name == one.cluster)
            all.insert(cluster.name.value);
}

// Returns the clusters that may still lack a part of the file when all steps have run.
std::set<std::string> clusters_left_pending(const DeploymentPlan& planned) {
    std::set<std::string> clusters = planned.work.unfinished;
    for (const ProcessFacts& one : planned.situation.processes)
        if (std::ranges::count(planned.work.pending, one.label(), &PendingChange::what) > 0)
            add_clusters_of(planned.topology, one, clusters);
    for (const Cluster& cluster : planned.topology.clusters)
        for (const std::string& subject : access_subjects(cluster.name.value))
            if (planned.access.pending.contains(subject)) clusters.insert(cluster.name.value);
    for (const PlannedContents& one : planned.contents)
        if (one.trouble) clusters.insert(one.cluster);
    return clusters;
}

// Returns the clusters that may lack a part of the file if the deployment is interrupted.
std::set<std::string> clusters_with_changes(const DeploymentPlan& planned) {
    std::set<std::string> clusters = clusters_left_pending(planned);
    if (!planned.access.changes.empty()) clusters.merge(sealane_clusters(planned.topology));
    for (const DeploymentStep& step : planned.work.steps)
        if (step.process)
            add_clusters_of(
                planned.topology, planned.situation.processes.at(*step.process), clusters
            );
    for (const PlannedContents& one : planned.contents)
        if (one.plan.has_work()) clusters.insert(one.cluster);
    return clusters;
}

class Application {
 public:
    Application(
        OperationContext context,
        const DeploymentPlan& planned,
        Duration patience,
        ProgressSink& progress
    )
        : context_(context),
          planned_(planned),
          patience_(patience),
          progress_(progress),
          sites_(with_departed_sites(planned.topology, planned.hosts.departed)),
          pool_(context.world, sites_),
          lock_(context, planned.topology, planned.hosts.copies) {}

    Task<Status> run() {
        if (!any_work(planned_) && is_stored()) {
            co_await mark_finished();
            co_return Status();
        }
        Status done = co_await lock_.acquire();
        if (done) done = co_await run_locked();
        if (done) co_await mark_finished();
        co_await pool_.stop();
        co_await lock_.release();
        co_return done;
    }

 private:
    [[nodiscard]] Instant limit() const { return context_.world.now() + patience_; }

    [[nodiscard]] AppliedTopology record_before_steps(AppliedTopology file) const {
        const std::set<std::string>& changing = planned_.work.changing_voters;
        file.changing_voters.assign(changing.begin(), changing.end());
        return with_departures(std::move(file), planned_.hosts.departed);
    }
    [[nodiscard]] AppliedTopology record_after_steps(AppliedTopology file) const {
        const std::set<std::string>& changing = planned_.work.unsettled_voters;
        file.changing_voters.assign(changing.begin(), changing.end());
        AppliedTopology left = remaining_departures(planned_.hosts, planned_.work.unfinished);
        left.contents.clear();
        for (const ContentReset& one : planned_.resets.pending)
            left.contents.push_back(one.content);
        return with_departures(std::move(file), left);
    }
    [[nodiscard]] bool is_stored() const {
        const AppliedCopies& copies = planned_.hosts.copies;
        const auto has_newest = [&](const auto& host) {
            return host.second.serial == copies.newest.serial || host.second.is_shared;
        };
        for (const auto& [cluster, serial] : copies.clusters)
            if (serial != copies.newest.serial) return false;
        return std::ranges::all_of(copies.hosts, has_newest) &&
               applied_json(record_after_steps(planned_.hosts.file)) == applied_json(copies.newest);
    }

    Task<void> mark_finished() {
        if (planned_.work.needs_second_round) co_return;
        std::set<std::string> clusters = planned_.pairs.clusters;
        for (const DeploymentStep& step : planned_.work.steps)
            if (!step.awaited.empty()) clusters.insert(step.cluster);
        const bool is_finished = !any_pending(planned_);
        const std::set<std::string> left = clusters_left_pending(planned_);
        const auto narrow = [&](UnfinishedMark mark) {
            std::erase_if(mark.pending, [&left](const auto& name) { return !left.contains(name); });
            return is_finished ? UnfinishedMark() : mark;
        };
        co_await change_unfinished_marks(
            context_.world, planned_.topology, std::move(clusters), narrow
        );
    }

    // The record names a process before it starts, and until it is retired, so that any later file
    // finds it after an interruption.
    Task<Status> run_locked() {
        AppliedTopology file = planned_.hosts.file;
        if (file.revision != planned_.hosts.copies.newest.revision) {
            file.applied_by = who_sits_here();
            file.applied_at_ms = context_.world.wall().ms;
            if (!file.history.empty()) file.history.back().applied_at_ms = file.applied_at_ms;
        }
        if (file.deployment.empty()) file.deployment = context_.world.random_uuid().to_string();
        if (!planned_.work.steps.empty())
            SEALANE_CO_CHECK(co_await lock_.store(record_before_steps(file)));
        if (!planned_.work.steps.empty() || !planned_.access.changes.empty() ||
            (any_pending(planned_) && file.revision != planned_.hosts.copies.newest.revision))
            co_await set_unfinished_mark(
                context_.world,
                planned_.topology,
                planned_.pairs.clusters,
                {"revision " + std::to_string(file.revision), clusters_with_changes(planned_)}
            );
        SEALANE_CO_CHECK(co_await prepare_access(context_, planned_, progress_));
        for (const DeploymentStep& step : planned_.work.steps) {
            if (context_.interrupted()) co_return fail(Error::stopped());
            SEALANE_CO_CHECK(lock_.check());
            if (const Status done = co_await perform(step); !done)
                co_return fail(done.error().in(step_text(planned_.situation, step)));
            if (!step.awaited.empty())
                SEALANE_CO_CHECK(co_await revoke_at_started_cluster(
                    context_.world, planned_, step.cluster, progress_
                ));
        }
        SEALANE_CO_CHECK(co_await clear_former_far_standbys());
        for (const ContentReset& one : planned_.resets.due) SEALANE_CO_CHECK(co_await reset(one));
        SEALANE_CO_CHECK(co_await lock_.store(record_after_steps(file)));
        SEALANE_CO_CHECK(co_await complete_access(context_, planned_, progress_, limit()));
        if (planned_.contents.empty() || !any_work(planned_)) co_return Status();
        co_return co_await fill_clusters();
    }

    Task<Status> perform(const DeploymentStep& step) {
        if (step.kind == StepKind::kBeginDissolution) co_return co_await begin_dissolution();
        if (step.kind == StepKind::kFinishDissolution) co_return co_await finish_dissolution();
        if (depends_on_cluster(step) || !step.awaited.empty()) {
            SEALANE_CO_TRY(
                auto options, client_options(sites_, *sites_.find_cluster(step.cluster))
            );
            have_little_patience(options);
            client::ClusterClient cluster(context_.world, std::move(options));
            const Status done =
                co_await change_cluster({context_, cluster, planned_.situation, step});
            co_await cluster.stop();
            SEALANE_CO_CHECK(done);
        } else {
            SEALANE_CO_CHECK(co_await change_host(step));
        }
        if (is_dissolving_) SEALANE_CO_CHECK(co_await release_removed_links(pool_, planned_.pairs));
        std::string doubt;
        if (step.kind == StepKind::kReload) {
            SEALANE_CO_TRY(
                doubt, co_await check_reload(planned_.hosts.processes.at(*step.process))
            );
        }
        progress_.done(step_text(planned_.situation, step) + ": done" + doubt);
        co_return Status();
    }

    // Once a broker runs without the pair, it sends requests for the pair's groups to the wrong
    // coordinator.
    [[nodiscard]] std::set<std::string> pairs_about_to_close(const std::string& cluster) const {
        std::optional<std::set<std::string>> pairs;
        for (const PlannedProcess& one : planned_.hosts.processes) {
            if (one.process.cluster != cluster || one.is_retired || !one.there.active) continue;
            if (pairs && *pairs != dropped_pair_listeners(one)) return {};
            pairs = dropped_pair_listeners(one);
        }
        return pairs.value_or(std::set<std::string>());
    }

    Task<Status> change_cluster(ClusterStep at) {
        SEALANE_CO_CHECK(co_await at.begin(limit()));
        // The consumers of a removed pair may have committed since an interrupted deployment.
        if (changed_clusters_.insert(at.step.cluster).second &&
            planned_.pairs.clusters.contains(at.step.cluster) && at.step.kind != StepKind::kResume)
            for (const std::string& pair : pairs_about_to_close(at.step.cluster))
                SEALANE_CO_CHECK(co_await copy_pair_offsets(at.cluster, pair, progress_, limit()));
        if (at.step.process) SEALANE_CO_CHECK(co_await change_host(at.step));
        const Instant deadline = limit();
        while (true) {
            Status joined =
                co_await at.complete(std::min(deadline, context_.world.now() + kCheckServicesEvery)
                );
            if (joined || context_.interrupted()) co_return joined;
            SEALANE_CO_CHECK(co_await check_awaited_services(at.step));
            if (context_.world.now() >= deadline) co_return joined;
            progress_.update("waiting for " + at.step.cluster + ": " + joined.error().detail());
        }
    }

    // A broker that has exited will not join, and only its log says why.
    Task<Status> check_awaited_services(const DeploymentStep& step) {
        for (const ProcessFacts& one : planned_.situation.processes) {
            if (!one.is_wanted() || one.cluster != step.cluster || !step.awaited.contains(one.id))
                continue;
            const auto alive = co_await run_on_host(
                context_, sites_.reach, one.host, kCheckBrokerService, limit()
            );
            if (!alive) co_return fail(alive.error().in(one.label()));
        }
        co_return Status();
    }

    Task<Status> change_host(const DeploymentStep& step) {
        SEALANE_CO_CHECK(lock_.check());
        const PlannedProcess& one = planned_.hosts.processes.at(*step.process);
        SEALANE_CO_CHECK(co_await run_on_host(
            context_, sites_.reach, one.process.host, script_of_step(step.kind, one), limit()
        ));
        co_return Status();
    }

    Task<Status> begin_dissolution() {
        const PairChanges& changes = planned_.pairs;
        for (const std::string& name : changes.clusters) {
            SEALANE_CO_TRY(client::ClusterClient* const cluster, pool_.get(name));
            for (const auto& [pair, removed] : changes.removed)
                SEALANE_CO_CHECK(co_await copy_pair_offsets(*cluster, pair, progress_, limit()));
        }
        is_dissolving_ = true;
        co_return co_await begin_pair_removal(pool_, changes);
    }

    Task<Status> finish_dissolution() {
        const PairChanges& changes = planned_.pairs;
        is_dissolving_ = false;
        SEALANE_CO_CHECK(co_await finish_pair_removal(pool_, changes));
        for (const auto& [name, pair] : changes.removed)
            progress_.done("pair " + name + ": released at its clusters");
        co_return Status();
    }

    Task<Status> clear_former_far_standbys() {
        const Topology& file = planned_.topology;
        for (const auto& [name, far] : planned_.pairs.far_standbys) {
            const Cluster* const cluster = file.find_cluster(far.cluster);
            const Pair* const pair = file.find_pair(name);
            if (cluster == nullptr || !planned_.pairs.clusters.contains(far.cluster) ||
                planned_.work.unfinished.contains(far.cluster) ||
                (pair != nullptr && pair->index_of(far.cluster)))
                continue;
            const Status done = co_await delete_pair_logs(pool_, far.cluster, name);
            // Brokers in pods serve the pair until Helm has changed them.
            if (!done && done.error().code() != ErrorCode::kPolicyViolation) co_return done;
            progress_.done(
                far.cluster + ": delete the coordinator logs of pair " + name +
                (done ? ": done" : ": refused, so they stay: " + done.error().detail())
            );
        }
        co_return Status();
    }

    // A reset that the cluster refuses must not block all later deployments.
    Task<Status> reset(const ContentReset& one) {
        if (context_.interrupted()) co_return fail(Error::stopped());
        SEALANE_CO_TRY(client::ClusterClient* const cluster, pool_.get(one.cluster));
        const Status done =
            co_await reset_content(*cluster, one.content, context_.world.now() + kContentsTimeout);
        const std::string what = one.cluster + ": reset " + one.content.what;
        const ErrorCode code = done ? ErrorCode::kNone : done.error().code();
        if (!done && code != ErrorCode::kPolicyViolation && code != ErrorCode::kInvalidConfig &&
            code != ErrorCode::kInvalidRequest)
            co_return fail(done.error().in(what));
        progress_.done(
            what + (done ? ": done" : ": refused, so it stays: " + done.error().detail())
        );
        co_return Status();
    }

    // Asked again: what has just been started has said nothing yet.
    Task<Status> fill_clusters() {
        auto all = co_await look_at_contents(
            context_, planned_.topology, context_.world.now() + kContentsTimeout
        );
        std::string impossible;
        for (PlannedContents& one : all) {
            const auto before =
                std::ranges::find(planned_.contents, one.cluster, &PlannedContents::cluster);
            if (before != planned_.contents.end() && before->trouble) continue;
            if (one.trouble) co_return fail(one.trouble->in(one.cluster));
            if (!one.plan.impossible.empty()) impossible = one.plan.impossible.front();
            SEALANE_CO_CHECK(co_await change_contents(
                context_, planned_.topology, std::move(one), progress_, limit()
            ));
        }
        if (!impossible.empty()) co_return fail(ErrorCode::kInvalidRequest, impossible);
        co_return Status();
    }

    // A mirror reads its file by itself, unless it hangs. If this machine does not reach its
    // address, the result is a doubt.
    Task<Result<std::string>> check_reload(const PlannedProcess& one) {
        constexpr ResponseTimeout kMirrorAnswerTimeout{3s};
        constexpr int kAttempts = 3;
        runtime::World& world = context_.world;
        for (const auto& [mirror, address] : mirror_addresses(planned_.topology)) {
            if (!address.starts_with(one.process.host + ":")) continue;
            for (int attempt = 1; !co_await ask_mirror(world, address, limit()); ++attempt) {
                if (!co_await is_listening(world, address, world.now() + kMirrorAnswerTimeout))
                    co_return ", but it may not have read its file, because nothing answers at " +
                        address + "; see: " + SuggestedCommand{"topology drift"}.text();
                if (attempt == kAttempts)
                    co_return fail(
                        ErrorCode::kDeadlineExceeded,
                        one.name + " has its new file, but hangs at " + address + "; restart " +
                            one.process.unit + " on " + one.process.host
                    );
            }
        }
        co_return "";
    }

    OperationContext context_;
    const DeploymentPlan& planned_;
    Duration patience_;
    ProgressSink& progress_;
    Topology sites_;
    ClusterPool pool_;
    DeploymentLock lock_;
    std::set<std::string> changed_clusters_;
    bool is_dissolving_ = false;
};

}  // namespace

Task<Status> run_deployment(
    OperationContext context,
    const DeploymentPlan& planned,
    Duration patience,
    ProgressSink& progress
) {
    Application application(context, planned, patience, progress);
    co_return co_await application.run();
}

}  // namespace sealane::topology
