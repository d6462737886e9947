#include "topology/deploy/deployment.hpp"

#include "common/kafka/messages/pair.hpp"
#include "common/runtime/at_once.hpp"
#include "topology/base/suggested_command.hpp"
#include "topology/cluster/cluster_reader.hpp"
#include "topology/deploy/host_facts.hpp"
#include "topology/deploy/host_refusals.hpp"
#include "topology/deploy/link_primaries.hpp"
#include "topology/links/cluster_access.hpp"
#include "topology/links/link_status.hpp"
#include "topology/links/pair_status.hpp"

#include <algorithm>

namespace sealane::topology {
namespace {

using runtime::Task;

constexpr Duration kClusterLookTimeout = 10s;

// A cluster that the steps bring up need not answer yet.
void expect_to_start(const DeploymentPlan& planned, PlannedContents& contents) {
    const bool starts = std::ranges::any_of(planned.work.steps, [&](const DeploymentStep& step) {
        return step.cluster == contents.cluster && !step.awaited.empty();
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
    for (const PlannedProcess& one : planned.hosts.processes) clusters.erase(one.process.cluster);
    for (const PlannedProcess& one : planned.hosts.processes)
        if (one.there.active && !one.process.cluster.empty() &&
            (!one.is_retired || planned.topology.find_cluster(one.process.cluster) == nullptr))
            clusters.insert(one.process.cluster);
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
            kafka::DescribePairRequest{pair}, pool.world().now() + kClusterLookTimeout
        );
        if (!state || state->other_view_age_ms < 0 ||
            state->other_view_age_ms >= to_ms(kRecentView))
            co_return false;
    }
    co_return true;
}

// Whether the deployment finds the cluster's brokers on their old hosts, and can stop them all.
bool retires_old_brokers(const DeploymentPlan& planned, const std::string& cluster) {
    bool has_found = false;
    for (const PlannedProcess& one : planned.hosts.processes) {
        if (!one.is_retired || one.process.cluster != cluster) continue;
        if (one.trouble) return false;
        has_found = true;
    }
    return has_found;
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
                retires_old_brokers(planned, name) ||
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
    runtime::World& world, const DeploymentPlan& planned, const Topology& sites
) {
    ClusterPool pool(world, sites);
    PairChanges changes = co_await look_at_pairs(
        pool, running_clusters(planned), dropped_links(planned.topology, planned.hosts.processes)
    );
    for (const std::string& pair : reordered_pairs(planned.topology, planned.hosts.processes)) {
        const PairDirection direction = co_await pair_direction(
            pool, *planned.topology.find_pair(pair), world.now() + kClusterLookTimeout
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
    for (const std::string& pair : renumbered_pairs(planned.topology, planned.hosts.processes))
        changes.warnings.push_back(
            "the clients of pair " + pair +
            " would see another cluster ID or other node IDs, and need a restart; keep the "
            "topology's name and the order of the pair's `clusters`"
        );
    for (const std::string& pair : readdressed_pairs(planned.topology, planned.hosts.processes))
        changes.warnings.push_back(
            "the listeners of pair " + pair +
            " get other addresses, so its clients need new bootstrap servers; see: " +
            SuggestedCommand{"pair client-config", {pair}}.text()
        );
    co_return changes;
}

// The other cluster would take over as soon as this one stops serving the pair.
void refuse_one_sided_removals(DeploymentPlan& planned) {
    for (const auto& [pair, removed] : planned.pairs.removed) {
        if (std::ranges::count(planned.hosts.departed.links, pair, &AppliedLink::pair) > 0)
            continue;
        std::set<std::string> sides;
        for (const PlannedProcess& one : planned.hosts.processes)
            if (!one.process.cluster.empty() &&
                (one.trouble || dropped_pair_listeners(one).contains(pair)))
                sides.insert(one.process.cluster);
        if (sides.size() == 1 && planned.hosts.copies.newest.revision == 0)
            planned.pairs.refusals.push_back(
                "pair " + pair +
                " has left the file together with its other cluster, which could " +
                "become a second primary. First apply the file that has the pair, so that its " +
                "hosts are recorded"
            );
    }
}

Task<void> read_cluster_states(runtime::World& world, DeploymentPlan& planned) {
    std::vector<ClusterFacts*> asked;
    const std::set<std::string> running = running_clusters(planned);
    for (ClusterFacts& cluster : planned.situation.clusters) {
        const auto brokers =
            std::ranges::count(planned.situation.processes, cluster.name, &ProcessFacts::cluster);
        if (!cluster.voters.empty() && running.contains(cluster.name) &&
            (brokers > 1 || cluster.applied != cluster.voters))
            asked.push_back(&cluster);
    }
    const auto read = [&world, &topology = planned.topology](ClusterFacts* facts) -> Task<void> {
        auto options = client_options(topology, *topology.find_cluster(facts->name));
        if (!options) co_return;
        have_little_patience(*options);
        client::ClusterClient cluster(world, *std::move(options));
        auto state =
            co_await read_cluster_state(cluster, "", world.now() + 2 * kClusterLookTimeout);
        if (state) facts->state = *std::move(state);
        co_await cluster.stop();
    };
    co_await runtime::for_each_at_once<ClusterFacts*>(world, std::move(asked), read);
}

// A cluster that has several roles gets the one that protects it most.
SiteRole role_of_site(
    const DeploymentPlan& planned, const LinkPrimaries& primaries, const std::string& name
) {
    SiteRole role = SiteRole::kOther;
    const auto stays = [&planned](const std::string& cluster) {
        return planned.topology.find_cluster(cluster) != nullptr;
    };
    for (const AppliedLink& link : planned.hosts.copies.newest.links) {
        const auto known = primaries.find(link.name);
        if (link.pair.empty() || known == primaries.end() || (!stays(link.from) && !stays(link.to)))
            continue;
        const std::string primary = known->second.value_or(name);
        // The first of a pair's two links decides, because it starts at the first primary.
        if (&link !=
            &*std::ranges::find(planned.hosts.copies.newest.links, link.pair, &AppliedLink::pair))
            continue;
        const bool is_end = link.from == name || link.to == name;
        if (is_end && primary == name) return SiteRole::kPrimary;
        if (!planned.pairs.clusters.contains(primary) ||
            planned.topology.find_pair(link.pair) == nullptr)
            continue;
        if (is_end) role = SiteRole::kStandby;
        if (link.witness == name && role == SiteRole::kOther) role = SiteRole::kWitness;
    }
    return role;
}

// The roles of the sites that lose their hosts, and what the removed links have not shipped.
Task<void> read_departures(runtime::World& world, DeploymentPlan& planned, const Topology& sites) {
    const AppliedTopology& departed = planned.hosts.departed;
    const auto loses_hosts = [&planned](const AppliedProcess& one) {
        return !one.cluster.empty() && !planned.pairs.clusters.contains(one.cluster);
    };
    if (departed.links.empty() && std::ranges::none_of(departed.processes, loses_hosts)) co_return;
    const Topology former = with_departed_links(sites, departed);
    const LinkPrimaries primaries = co_await read_link_primaries(world, former);
    for (ClusterFacts& cluster : planned.situation.clusters)
        cluster.role = role_of_site(planned, primaries, cluster.name);
    ClusterPool pool(world, former);
    for (const AppliedLink& one : departed.links) {
        const bool is_idle = primaries.contains(one.name) && primaries.at(one.name) == one.to;
        if (is_idle ||
            std::ranges::count(planned.hosts.file.links, one.name, &AppliedLink::name) > 0)
            continue;
        std::optional<std::int64_t>& lag = planned.unshipped[one.name];
        const Link* const link = former.find_link(one.name);
        if (link == nullptr || !planned.pairs.clusters.contains(one.from) ||
            !planned.pairs.clusters.contains(one.to))
            continue;
        const LinkStatus status =
            co_await link_status(pool, *link, world.now() + kClusterLookTimeout);
        if (status.lag_is_known) lag = status.lag();
    }
    co_await pool.stop();
}

// A single broker takes its voters from its file, so it stays the only voter until the new brokers
// follow it. Returns whether the file has such a cluster.
Result<bool> keep_single_voters(DeploymentPlan& planned) {
    Topology interim = planned.topology;
    bool is_needed = false;
    for (ClusterFacts& cluster : planned.situation.clusters)
        for (const ProcessFacts& one : planned.situation.processes) {
            if (one.cluster != cluster.name || one.data != BrokerData::kOwn || !one.is_single ||
                cluster.voters == BrokerIds{one.id})
                continue;
            cluster.voters = {one.id};
            interim.find_cluster(cluster.name)->voters = {one.id.value};
            is_needed = true;
        }
    if (!is_needed) return false;
    SEALANE_TRY(const auto processes, wanted_processes(interim));
    for (std::size_t i = 0; i < processes.size() && !processes[i].is_retired; ++i)
        planned.hosts.processes.at(i).wanted = processes[i].wanted;
    return true;
}

Status check_skipped(
    const DeploymentPlan& planned, const Topology& sites, const std::string& name
) {
    const AppliedCopies& copies = planned.hosts.copies;
    if (sites.find_cluster(name) != nullptr || copies.hosts.contains(name) ||
        copies.silent.contains(name))
        return {};
    return fail(ErrorCode::kBadConfig, "--skip: the topology has no cluster or host " + name);
}

}  // namespace

Task<Result<DeploymentPlan>> plan_deployment(
    OperationContext context, Topology topology, ProgressSink& progress, DeploymentOptions options
) {
    DeploymentPlan planned;
    planned.topology = std::move(topology);
    SEALANE_CO_TRY(
        planned.hosts, co_await survey_hosts(context, planned.topology, progress, options.forgotten)
    );
    if (context.interrupted()) co_return fail(Error::stopped());
    const Topology sites = with_departed_sites(planned.topology, planned.hosts.departed);
    for (const std::string& name : options.skipped)
        SEALANE_CO_CHECK(check_skipped(planned, sites, name));
    planned.contents = co_await look_at_contents(
        context, planned.topology, context.world.now() + kClusterLookTimeout
    );
    planned.pairs = co_await look_at_running_pairs(context.world, planned, sites);
    planned.situation = situation_of(sites, planned.hosts, planned.pairs, options.skipped);
    co_await read_cluster_states(context.world, planned);
    co_await read_departures(context.world, planned, sites);
    SEALANE_CO_TRY(const bool is_interim, keep_single_voters(planned));
    planned.work = plan_steps(planned.situation);
    planned.work.needs_second_round |= is_interim;
    refuse_one_sided_removals(planned);
    for (const auto& refusals : {host_refusals(planned.hosts.processes), planned.work.refusals})
        std::ranges::copy(refusals, std::back_inserter(planned.pairs.refusals));
    for (PlannedContents& one : planned.contents) expect_to_start(planned, one);
    co_await plan_access(context.world, planned);
    co_return planned;
}

bool starts_empty(const DeploymentPlan& planned, const std::string& cluster) {
    bool has_broker = false;
    for (const PlannedProcess& one : planned.hosts.processes) {
        if (one.process.cluster != cluster || one.is_retired) continue;
        if (one.trouble || one.there.active || one.has_data()) return false;
        has_broker = true;
    }
    return has_broker;
}

bool any_pending(const DeploymentPlan& planned) {
    return !planned.work.pending.empty() || !planned.access.pending.empty() ||
           std::ranges::any_of(planned.contents, [](const auto& one) {
               return one.trouble.has_value();
           });
}

bool any_work(const DeploymentPlan& planned) {
    return !planned.work.steps.empty() || !planned.access.changes.empty() ||
           std::ranges::any_of(planned.contents, &ContentPlan::has_work, &PlannedContents::plan);
}

}  // namespace sealane::topology
