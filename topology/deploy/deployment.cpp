#include "topology/deploy/deployment.hpp"

#include "common/kafka/messages/pair.hpp"
#include "topology/base/suggested_command.hpp"
#include "topology/deploy/health_wait.hpp"
#include "topology/deploy/host_access.hpp"
#include "topology/deploy/host_refusals.hpp"
#include "topology/deploy/link_primaries.hpp"
#include "topology/deploy/pair_removal.hpp"
#include "topology/deploy/voter_changes.hpp"
#include "topology/links/mirror_word.hpp"
#include "topology/links/pair_status.hpp"

#include <algorithm>

namespace sealane::topology {
namespace {

using runtime::Task;

constexpr Duration kLookPatience = 10s;

// The brokers of a lost primary are started only if all of their hosts answer: the cluster could
// not become healthy otherwise.
bool is_skipped_with(
    const DeploymentPlan& planned, const std::string& lost, const PlannedProcess& one
) {
    if (one.process.cluster.empty())
        return one.trouble &&
               one.process.unit.ends_with("@" + std::string(planned.topology.domain_of(lost)));
    return one.process.cluster == lost &&
           std::ranges::any_of(planned.processes, [&lost](const PlannedProcess& other) {
               return other.process.cluster == lost && other.trouble;
           });
}

bool is_skipped(const DeploymentPlan& planned, const PlannedProcess& one) {
    return std::ranges::any_of(planned.lost, [&](const auto& lost) {
        return is_skipped_with(planned, lost.first, one);
    });
}

bool is_skipped(const DeploymentPlan& planned, const std::string& cluster) {
    return planned.lost.contains(cluster) &&
           std::ranges::any_of(planned.contents, [&cluster](const PlannedContents& one) {
               return one.cluster == cluster && one.trouble;
           });
}

// A cluster of which a broker has still to be started need not answer yet.
void expect_to_start(DeploymentPlan& planned, PlannedContents& contents) {
    const bool starts = std::ranges::any_of(planned.processes, [&](const PlannedProcess& one) {
        return one.process.cluster == contents.cluster && !one.trouble && !one.there.active &&
               !is_skipped(planned, one);
    });
    if (!starts || !contents.trouble) return;
    contents.trouble.reset();
    const Cluster& cluster = *planned.topology.find_cluster(contents.cluster);
    contents.plan.changes =
        plan_contents(contents.cluster, contents.placed.topics, cluster.quotas, {}).changes;
}

// A cluster in Kubernetes has no processes here, and is taken to run.
std::set<std::string> running_clusters(const DeploymentPlan& planned) {
    std::set<std::string> clusters = sealane_clusters(planned.topology);
    for (const PlannedProcess& one : planned.processes) clusters.erase(one.process.cluster);
    for (const PlannedProcess& one : planned.processes)
        if (one.there.active && !one.process.cluster.empty()) clusters.insert(one.process.cluster);
    return clusters;
}

// Whether `cluster` keeps getting views of the pair's other cluster. One that has just stopped
// sends none between the two questions.
Task<bool> hears_other_cluster(ClusterPool& pool, std::string cluster, std::string pair) {
    const auto asked = pool.get(cluster);
    for (const Duration pause : {Duration(0), kRecentView}) {
        if (!asked || pool.silent(cluster) != nullptr) co_return false;
        co_await pool.world().sleep(pause);
        const auto state = co_await (*asked)->send_any(
            kafka::DescribePairRequest{pair}, pool.world().now() + kLookPatience
        );
        if (!state || state->other_view_age_ms < 0 ||
            state->other_view_age_ms >= to_ms(kRecentView))
            co_return false;
    }
    co_return true;
}

// An empty twin would replace a running cluster, and the operator would then lose sight of the
// records that clients write to the old one.
Task<void> refuse_twins(ClusterPool& pool, const DeploymentPlan& planned, PairChanges& changes) {
    const std::set<std::string> running = running_clusters(planned);
    for (const Pair& pair : planned.topology.pairs)
        for (std::size_t side = 0; side < 2; ++side) {
            const std::string& name = pair.clusters.at(side).value;
            const std::string& other = pair.clusters.at(1 - side).value;
            if (!starts_empty(planned, name) || !running.contains(other) ||
                !co_await hears_other_cluster(pool, other, pair.name.value))
                continue;
            changes.refusals.push_back(
                name + " would start empty, but " + other +
                " still hears it from other hosts. "
                "Restore its hosts in the file. To move it, first make " +
                other + " the primary of pair " + pair.name.value +
                ", and stop the brokers and mirrors on the old hosts"
            );
        }
}

Task<PairChanges> look_at_running_pairs(
    runtime::World& world, const DeploymentPlan& planned, std::set<std::string> clusters
) {
    ClusterPool pool(world, planned.topology);
    PairChanges changes = co_await look_at_pairs(
        pool, std::move(clusters), dropped_links(planned.topology, planned.processes)
    );
    for (const std::string& pair : reordered_pairs(planned.topology, planned.processes)) {
        const PairDirection direction = co_await pair_direction(
            pool, *planned.topology.find_pair(pair), world.now() + kLookPatience
        );
        // A pair that was made of links serves no clients until their primary is listed first.
        if (direction.primary == 0 && !direction.has_moved) continue;
        changes.refusals.push_back(
            "the order of the `clusters` of pair " + pair +
            " has changed, so its clients would lose their "
            "addresses. Restore the order; to change the primary, run: " +
            SuggestedCommand{"pair switchover", {pair}}.text()
        );
    }
    co_await refuse_twins(pool, planned, changes);
    co_await pool.stop();
    for (const std::string& pair : renumbered_pairs(planned.topology, planned.processes))
        changes.warnings.push_back(
            "the clients of pair " + pair +
            " would see another cluster ID or other node IDs, and need a restart; keep the "
            "topology's name and the order of the pair's `clusters`"
        );
    for (const std::string& pair : readdressed_pairs(planned.topology, planned.processes))
        changes.warnings.push_back(
            "the listeners of pair " + pair +
            " get other addresses, so its clients need new bootstrap servers; see: " +
            SuggestedCommand{"pair client-config", {pair}}.text()
        );
    co_return changes;
}

// Only a removal needs every cluster.
bool lacks_cluster(const PairChanges& changes) {
    return changes.has_work() && changes.trouble.has_value();
}

Task<bool> is_listening(runtime::World& world, std::string address, Instant deadline) {
    const auto endpoint = runtime::Endpoint::parse(address);
    if (!endpoint) co_return false;
    co_return (co_await world.network().connect(*endpoint, {}, deadline)).has_value();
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
        std::vector<const PlannedProcess*> early;
        std::vector<const PlannedProcess*> rest;
        for (const PlannedProcess& one : planned_.processes) {
            const bool runs_links = one.process.cluster.empty() && one.there.active;
            if (one.has_work() && !is_skipped(planned_, one))
                (planned_.pairs.has_work() && runs_links ? early : rest).push_back(&one);
        }
        SEALANE_CO_CHECK(co_await remove_pairs(planned_.pairs, std::move(early)));
        for (const PlannedProcess* one : rest) SEALANE_CO_CHECK(co_await change(*one));
        // A cluster that was down has kept its part of a removed pair.
        const std::set<std::string> clusters = sealane_clusters(planned_.topology);
        if (planned_.pairs.has_work() && planned_.pairs.clusters != clusters) {
            PairChanges left = co_await look_at_running_pairs(context_.world, planned_, clusters);
            left.removed.insert(planned_.pairs.removed.begin(), planned_.pairs.removed.end());
            SEALANE_CO_CHECK(co_await remove_pairs(left, {}));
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

    Task<Status> remove_pairs(
        const PairChanges& changes, std::vector<const PlannedProcess*> mirrors
    ) {
        if (!changes.has_work()) co_return Status();
        ClusterPool pool(context_.world, planned_.topology);
        Status done = co_await begin_pair_removal(pool, changes);
        for (const PlannedProcess* one : mirrors) {
            if (done) done = co_await change(*one);
            if (done) done = co_await release_removed_links(pool, changes);
        }
        if (done) done = co_await finish_pair_removal(pool, changes);
        co_await pool.stop();
        for (const auto& [name, pair] : changes.removed)
            if (done) progress_.done("pair " + name + ": released at its clusters");
        co_return done;
    }

    // Asked again: what has just been started has said nothing yet.
    Task<Status> fill_clusters() {
        auto all = co_await look_at_contents(
            context_, planned_.topology, context_.world.now() + kLookPatience
        );
        std::string impossible;
        for (PlannedContents& one : all) {
            if (is_skipped(planned_, one.cluster)) continue;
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
        if (context_.interrupted()) co_return fail(Error::stopped());
        const std::string& cluster = one.process.cluster;
        const bool is_broker = !cluster.empty() && one.action() != ServiceAction::kNone;
        // Nobody else may be away while a broker restarts.
        if (is_broker && one.there.active) SEALANE_CO_CHECK(co_await healthy(cluster));
        const auto done = co_await run_on_host(
            context_,
            planned_.topology.reach,
            one.process.host,
            change_script(one.process.unit, one.data_dir, one.there, one.changed(), one.action()),
            limit()
        );
        if (!done) co_return fail(done.error().in(one.name + " on " + one.process.host));
        if (is_broker && !others_start_later(one)) SEALANE_CO_CHECK(co_await healthy(cluster));
        SEALANE_CO_TRY(const std::string doubt, co_await check_reload(one));
        progress_.done(one.name + " on " + one.process.host + ": done" + doubt);
        co_return Status();
    }

    // A mirror reads its file by itself, unless it hangs. If this machine does not reach its
    // address, the result is a doubt.
    Task<Result<std::string>> check_reload(const PlannedProcess& one) {
        constexpr Duration kMirrorAnswerTimeout = 3s;
        constexpr int kAttempts = 3;
        if (one.action() != ServiceAction::kReload || !one.process.cluster.empty()) co_return "";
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
};

}  // namespace

Task<Result<DeploymentPlan>> plan_deployment(
    OperationContext context, Topology topology, ProgressSink& progress, std::string skipped
) {
    DeploymentPlan planned{std::move(topology), {}, {}, {}};
    SEALANE_CO_TRY(planned.processes, wanted_processes(planned.topology));
    co_await look_at_hosts(context, planned.topology, planned.processes, progress);
    planned.contents =
        co_await look_at_contents(context, planned.topology, context.world.now() + kLookPatience);
    planned.pairs =
        co_await look_at_running_pairs(context.world, planned, running_clusters(planned));
    std::ranges::move(host_refusals(planned.processes), std::back_inserter(planned.pairs.refusals));
    std::ranges::move(
        co_await voter_refusals(context.world, planned.topology, planned.processes),
        std::back_inserter(planned.pairs.refusals)
    );
    start_survivors_first(planned.processes);
    if (any_unknown(planned))
        planned.lost = (co_await read_link_primaries(context.world, planned.topology)).lost;
    if (!skipped.empty()) planned.lost.try_emplace(std::move(skipped));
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

bool starts_empty(const DeploymentPlan& planned, const std::string& cluster) {
    bool has_broker = false;
    for (const PlannedProcess& one : planned.processes) {
        if (one.process.cluster != cluster) continue;
        if (one.trouble || one.there.active || one.has_data()) return false;
        has_broker = true;
    }
    return has_broker;
}

bool any_unknown(const DeploymentPlan& planned) {
    const auto is_unknown = [](const auto& one) { return one.trouble.has_value(); };
    return lacks_cluster(planned.pairs) || std::ranges::any_of(planned.processes, is_unknown) ||
           std::ranges::any_of(planned.contents, is_unknown);
}

bool is_blocked(const DeploymentPlan& planned) {
    const auto blocks_process = [&planned](const PlannedProcess& one) {
        return one.trouble && !is_skipped(planned, one);
    };
    const auto blocks_contents = [&planned](const PlannedContents& one) {
        return one.trouble && !is_skipped(planned, one.cluster);
    };
    return lacks_cluster(planned.pairs) || std::ranges::any_of(planned.processes, blocks_process) ||
           std::ranges::any_of(planned.contents, blocks_contents);
}

std::string skipped_text(const DeploymentPlan& planned) {
    std::string text;
    for (const auto& [lost, successor] : planned.lost) {
        std::string skipped;
        const auto add = [&skipped](const std::string& what) {
            skipped += (skipped.empty() ? "" : ", ") + what;
        };
        for (const PlannedProcess& one : planned.processes)
            if (is_skipped_with(planned, lost, one)) add(one.name);
        if (is_skipped(planned, lost)) add("its quotas and the topics that did not fail over");
        if (!skipped.empty())
            text += lost + " is down" +
                    (successor.empty() ? "" : " and " + successor + " has taken over") +
                    ". Skipped until it is back: " + skipped + "\n";
    }
    return text;
}

bool any_work(const DeploymentPlan& planned) {
    const auto has_work = [&planned](const PlannedProcess& one) {
        return one.has_work() && !is_skipped(planned, one);
    };
    return planned.pairs.has_work() || std::ranges::any_of(planned.processes, has_work) ||
           std::ranges::any_of(planned.contents, &ContentPlan::has_work, &PlannedContents::plan);
}

std::string planned_text(const DeploymentPlan& planned) {
    return contents_text(planned.contents) + plan_text(planned.processes) + skipped_text(planned) +
           pair_changes_text(planned.pairs);
}

}  // namespace sealane::topology
