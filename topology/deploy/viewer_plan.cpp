#include "topology/deploy/viewer_plan.hpp"

#include "common/runtime/at_once.hpp"
#include "topology/base/response_timeout.hpp"
#include "topology/cluster/cluster_reader.hpp"
#include "topology/deploy/access/access_plan.hpp"
#include "topology/deploy/access/restriction_survey.hpp"
#include "topology/deploy/clusters/broker_options.hpp"
#include "topology/deploy/clusters/pair_changes.hpp"
#include "topology/deploy/harm.hpp"
#include "topology/deploy/hosts/running_configuration.hpp"
#include "topology/model/identity_files.hpp"

#include <algorithm>

namespace sealane::topology {
namespace {

using runtime::Task;

constexpr ResponseTimeout kViewerLookTimeout{10s};

Task<Result<Differences>> compare_brokers(ClusterPool& pool, const Cluster& cluster) {
    const Instant deadline = pool.world().now() + kViewerLookTimeout;
    SEALANE_CO_TRY(client::ClusterClient* const client, pool.get(cluster.name.value));
    SEALANE_CO_TRY(const ClusterState state, co_await read_cluster_state(*client, "", deadline));
    Differences found;
    find_strange_brokers(cluster, state, found);
    find_missing_brokers(cluster, state, found);
    SEALANE_CO_CHECK(co_await find_other_options(*client, cluster, state, found, deadline));
    co_return found;
}

// Returns the clusters that did not respond.
Task<std::set<std::string>> add_brokers(
    runtime::World& world, const Topology& topology, ViewerPlan& plan
) {
    const std::set<std::string> names = sealane_clusters(topology);
    std::map<std::string, Result<Differences>> compared;
    ClusterPool pool(world, topology);
    const auto compare = [&](std::string name) -> Task<void> {
        auto found = co_await compare_brokers(pool, *topology.find_cluster(name));
        compared.emplace(name, std::move(found));
    };
    co_await runtime::for_each_at_once<std::string>(
        world, std::vector(names.begin(), names.end()), compare
    );
    co_await pool.stop();
    std::set<std::string> silent;
    for (const auto& [name, found] : compared) {
        if (found) {
            std::ranges::copy(*found, std::back_inserter(plan.processes));
            continue;
        }
        silent.insert(name);
        plan.unknown.push_back(name + ": " + found.error().to_string());
    }
    co_return silent;
}

// A client that is connected shows that its revocation is new.
std::vector<Lockout> revocations_in_file(
    const Topology& topology, const std::set<std::string>& silent
) {
    std::vector<Lockout> lockouts;
    for (const Cluster& cluster : topology.clusters) {
        if (cluster.kind != ClusterKind::kSealane || silent.contains(cluster.name.value)) continue;
        for (const Domain* domain : admitted_domains(topology, cluster))
            for (const std::string& principal : domain->revoked)
                lockouts.push_back(Lockout::of_revocation(cluster.name.value, principal));
    }
    return lockouts;
}

}  // namespace

bool acts_as_viewer(const Topology& topology, const Cluster& cluster) {
    const Domain& domain = *topology.find_domain(cluster.domain.value);
    return std::ranges::count(domain.viewers, acting_identity(domain).principal) > 0;
}

bool has_only_viewer_keys(const Topology& topology) {
    const auto is_viewed = [&](const Cluster& one) { return acts_as_viewer(topology, one); };
    return std::ranges::any_of(topology.clusters, is_viewed) && !wanted_processes(topology);
}

Task<ViewerPlan> plan_as_viewer(OperationContext context, const Topology& topology) {
    runtime::World& world = context.world;
    ViewerPlan plan;
    plan.unknown.emplace_back(kHiddenFromViewers);
    const std::set<std::string> silent = co_await add_brokers(world, topology, plan);
    ComparedConfigurations running =
        co_await compare_configurations(world, topology, [](const HostFolder&) { return true; });
    std::ranges::move(running.found, std::back_inserter(plan.processes));
    std::ranges::move(running.unknown, std::back_inserter(plan.unknown));
    std::ranges::move(running.warnings, std::back_inserter(plan.unknown));
    plan.contents = co_await look_at_contents(context, topology, world.now() + kViewerLookTimeout);
    plan.harm = co_await find_expiring_records(world, topology, plan.contents);
    const AccessLosses losses{revocations_in_file(topology, silent)};
    for (std::string& line : co_await find_refused_clients(world, topology, losses))
        plan.harm.push_back(std::move(line));
    plan.restrictions =
        resolve_restrictions(topology, co_await read_restriction_facts(world, topology, silent));
    co_return plan;
}

}  // namespace sealane::topology
