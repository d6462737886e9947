#include "topology/deploy/clusters/unfinished_mark.hpp"

#include "common/client/admin.hpp"
#include "common/config/revision_keys.hpp"
#include "common/runtime/at_once.hpp"
#include "topology/base/response_timeout.hpp"
#include "topology/deploy/clusters/pair_changes.hpp"
#include "topology/deploy/revisions/cluster_revision.hpp"

#include <ranges>

namespace sealane::topology {
namespace {

using runtime::Task;

constexpr ResponseTimeout kMarkReadTimeout{2s};
constexpr ResponseTimeout kMarkChangeTimeout{5s};

// A string of the Kafka protocol has at most 32,767 bytes.
constexpr std::size_t kPendingClustersBytesMax = 30'000;

std::string unfinished_mark_key() {
    return std::string(config::kRevisionKeyPrefix) + "unfinished";
}

std::string pending_clusters_key() {
    return std::string(config::kRevisionKeyPrefix) + "pending";
}

Task<Result<UnfinishedMark>> read_mark_within(client::ClusterClient& cluster, Duration timeout) {
    SEALANE_CO_TRY(
        auto keys, co_await read_revision_keys(cluster, cluster.world().now() + timeout)
    );
    UnfinishedMark mark{keys[unfinished_mark_key()], {}};
    // Version 0.4.0 removes only the first key.
    if (mark.revision.empty()) co_return mark;
    for (const auto name : std::views::split(keys[pending_clusters_key()], ','))
        mark.pending.emplace(name.begin(), name.end());
    co_return mark;
}

std::vector<client::ConfigChange> changes_for_mark(const UnfinishedMark& mark) {
    std::string pending;
    for (const std::string& name : mark.pending)
        if (pending.size() < kPendingClustersBytesMax)
            pending += (pending.empty() ? "" : ",") + name;
    std::vector<client::ConfigChange> changes{
        {.key = unfinished_mark_key(), .value = mark.revision},
        {.key = pending_clusters_key(), .value = pending}
    };
    if (mark.revision.empty()) changes.front().operation = client::ConfigChange::Operation::kDelete;
    if (pending.empty()) changes.back().operation = client::ConfigChange::Operation::kDelete;
    return changes;
}

}  // namespace

Task<void> change_unfinished_marks(
    runtime::World& world,
    const Topology& topology,
    std::set<std::string> clusters,
    std::function<UnfinishedMark(UnfinishedMark)> change
) {
    ClusterPool pool(world, topology);
    const auto change_at = [&](std::string name) -> Task<void> {
        const auto cluster = pool.get(name);
        if (!cluster) co_return;
        const auto stored = co_await read_mark_within(**cluster, kMarkChangeTimeout);
        if (!stored) co_return;
        const UnfinishedMark mark = change(*stored);
        if (mark.revision == stored->revision && mark.pending == stored->pending) co_return;
        client::Admin admin(**cluster);
        (void)co_await admin.alter_configs(
            {client::ConfigResource::Type::kBroker, ""},
            changes_for_mark(mark),
            world.now() + kMarkChangeTimeout
        );
    };
    std::vector<std::string> names(clusters.begin(), clusters.end());
    co_await runtime::for_each_at_once<std::string>(
        world, std::move(names), change_at, clusters.size() + 1
    );
    co_await pool.stop();
}

Task<void> set_unfinished_mark(
    runtime::World& world,
    const Topology& topology,
    std::set<std::string> clusters,
    UnfinishedMark mark
) {
    auto replace = [mark = std::move(mark)](const UnfinishedMark&) { return UnfinishedMark(mark); };
    return change_unfinished_marks(world, topology, std::move(clusters), std::move(replace));
}

Task<Result<UnfinishedMark>> read_unfinished_mark(client::ClusterClient& cluster) {
    return read_mark_within(cluster, kMarkReadTimeout);
}

Task<Result<std::string>> read_unfinished_deployment(client::ClusterClient& cluster) {
    SEALANE_CO_TRY(const UnfinishedMark mark, co_await read_unfinished_mark(cluster));
    if (mark.revision.empty()) co_return "";
    co_return mark.revision +
        " is only partly applied; unless `sealane topology apply` is running, rerun it";
}

}  // namespace sealane::topology
