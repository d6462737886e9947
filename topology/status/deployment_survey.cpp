#include "topology/status/deployment_survey.hpp"

#include "common/backup/restore.hpp"
#include "topology/base/response_timeout.hpp"
#include "topology/cluster/cluster_reader.hpp"
#include "topology/deploy/clusters/pair_changes.hpp"
#include "topology/deploy/clusters/unfinished_mark.hpp"
#include "topology/judge/failed_requests.hpp"
#include "topology/links/take_survey.hpp"
#include "topology/model/quorum.hpp"
#include "topology/status/completeness_reader.hpp"

namespace sealane::topology {
namespace {

using runtime::Task;

StatusScope replication_scope(const Topology& topology, const DeploymentScope& scope) {
    StatusScope asked{.clusters = scope.clusters};
    for (const Pair& pair : topology.pairs)
        if (scope.links.contains(pair.links[0].value)) asked.pairs.push_back(&pair);
    for (const Link& link : topology.links)
        if (scope.links.contains(link.name.value)) asked.links.push_back(&link);
    for (const BackupLink& link : topology.backups)
        if (scope.links.contains(link.name.value))
            asked.backups = asked.backups ? "" : link.name.value;
    return asked;
}

// A group marks the topics of a restore with new offsets, and listing groups needs every broker.
Task<void> add_unfinished_restores(
    client::ClusterClient& cluster, ClusterState& state, Instant deadline
) {
    for (const ClusterBroker& broker : state.brokers)
        if (!broker.unreachable.empty()) co_return;
    const auto restores = co_await backup::unfinished_restores(
        cluster, std::min(deadline, cluster.world().now() + ResponseTimeout(5s))
    );
    if (!restores) {
        if (!rules_out_check(restores.error())) state.restores_error = restores.error().to_string();
        co_return;
    }
    std::set<std::string> all(state.being_restored.begin(), state.being_restored.end());
    for (const auto& [name, topics] : *restores) all.insert(topics.begin(), topics.end());
    state.being_restored.assign(all.begin(), all.end());
}

Task<Result<std::set<std::string>>> read_removed_pairs(ClusterPool& pool, std::string cluster) {
    SEALANE_CO_TRY(const auto stored, co_await stored_links_of(pool, std::move(cluster)));
    std::set<std::string> pairs;
    for (const auto& link : stored.links) pairs.insert(removed_pair_of(pool.topology(), link));
    pairs.erase("");
    co_return pairs;
}

Task<Result<ClusterState>> read_surveyed_cluster(
    ClusterPool& pool, std::string name, Instant deadline
) {
    SEALANE_CO_TRY(client::ClusterClient* const cluster, pool.get(name));
    if (const Error* const why = pool.silent(name)) co_return fail(*why);
    co_return co_await survey_one_cluster(
        *cluster, declared_brokers(pool.topology(), name), deadline
    );
}

// Each stage leaves some of the time to the later ones.
Task<DeploymentSurvey> survey_in_stages(
    ClusterPool& pool, DeploymentScope scope, Duration timeout
) {
    const Topology& topology = pool.topology();
    const Instant began = pool.world().now();
    DeploymentSurvey survey;
    survey.scope = scope;
    TakenSurvey taken =
        co_await take_survey(pool, replication_scope(topology, scope), began + timeout * 2 / 3);
    survey.replication = std::move(taken.survey);
    const Instant read_by = began + timeout * 9 / 10;
    runtime::TaskGroup requests(pool.world());
    for (const std::string& name : scope.clusters)
        requests.spawn([&]() -> Task<void> {
            survey.clusters.emplace(name, co_await read_surveyed_cluster(pool, name, read_by));
        });
    co_await requests.join();
    survey.was_cut_short = taken.was_cut_short || pool.world().now() >= read_by;
    std::map<std::string, const ClusterState*> responding;
    for (const auto& [name, state] : survey.clusters)
        if (state) responding[name] = &*state;
    DeploymentNotes& notes = survey;
    notes = co_await read_deployment_notes(
        pool, scope, std::move(responding), judge_survey(topology, survey.replication).links
    );
    co_return survey;
}

Task<void> add_deployment_marks(
    ClusterPool& pool, const DeploymentScope& scope, std::string name, DeploymentNotes& notes
) {
    const auto cluster = pool.get(name);
    if (!cluster || pool.topology().find_cluster(name)->kind != ClusterKind::kSealane) co_return;
    notes.unfinished.emplace(name, co_await read_unfinished_deployment(**cluster));
    if (scope.is_whole) notes.removed_pairs.emplace(name, co_await read_removed_pairs(pool, name));
}

}  // namespace

Task<DeploymentSurvey> survey_deployment(
    ClusterPool& pool, DeploymentScope scope, Duration timeout
) {
    // Some checks have timeouts of their own, which add up.
    runtime::TaskGroup timer(pool.world());
    bool has_timed_out = false;
    timer.spawn([&]() -> Task<void> {
        has_timed_out = co_await timer.sleep(timeout);
        if (has_timed_out) co_await pool.stop();
    });
    DeploymentSurvey survey = co_await survey_in_stages(pool, std::move(scope), timeout);
    co_await timer.stop_and_join();
    survey.was_cut_short = survey.was_cut_short || has_timed_out;
    co_return survey;
}

Task<DeploymentNotes> read_deployment_notes(
    ClusterPool& pool,
    DeploymentScope scope,
    std::map<std::string, const ClusterState*> clusters,
    std::vector<LinkStatus> links
) {
    std::set<std::string> salvaged;
    for (const auto& [name, state] : clusters)
        salvaged.merge(links_with_salvage(pool.topology(), *state));
    std::erase_if(salvaged, [&scope](const std::string& link) {
        return !scope.links.contains(link);
    });
    DeploymentNotes notes;
    runtime::TaskGroup requests(pool.world());
    for (const auto& cluster : clusters)
        requests.spawn([&] { return add_deployment_marks(pool, scope, cluster.first, notes); });
    notes.completeness = co_await read_completeness(pool, links);
    notes.salvage = co_await read_waiting_salvage(pool, std::move(salvaged));
    co_await requests.join();
    co_return notes;
}

Task<Result<ClusterState>> survey_one_cluster(
    client::ClusterClient& cluster, std::vector<BrokerId> declared, Instant deadline
) {
    SEALANE_CO_TRY(auto state, co_await read_cluster_state(cluster, "", deadline));
    co_await add_unfinished_restores(cluster, state, deadline);
    state.declared = std::move(declared);
    co_return state;
}

}  // namespace sealane::topology
