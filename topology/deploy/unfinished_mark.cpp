#include "topology/deploy/unfinished_mark.hpp"

#include "common/client/admin.hpp"
#include "common/config/revision_keys.hpp"
#include "common/runtime/at_once.hpp"
#include "topology/base/response_timeout.hpp"
#include "topology/deploy/cluster_revision.hpp"
#include "topology/deploy/pair_changes.hpp"

namespace sealane::topology {
namespace {

using runtime::Task;

constexpr ResponseTimeout kMarkReadTimeout{2s};
constexpr ResponseTimeout kMarkChangeTimeout{5s};

std::string unfinished_mark_key() {
    return std::string(config::kRevisionKeyPrefix) + "unfinished";
}

// Calls `visit` for each cluster that responds, with its mark.
Task<void> visit_unfinished_marks(
    runtime::World& world,
    const Topology& topology,
    std::set<std::string> clusters,
    Duration timeout,
    std::function<Task<void>(client::ClusterClient&, std::string)> visit
) {
    ClusterPool pool(world, topology);
    const auto read = [&](std::string name) -> Task<void> {
        const auto cluster = pool.get(name);
        if (!cluster) co_return;
        auto keys = co_await read_revision_keys(**cluster, world.now() + timeout);
        if (keys) co_await visit(**cluster, (*keys)[unfinished_mark_key()]);
    };
    std::vector<std::string> names(clusters.begin(), clusters.end());
    co_await runtime::for_each_at_once<std::string>(
        world, std::move(names), read, clusters.size() + 1
    );
    co_await pool.stop();
}

}  // namespace

Task<void> set_unfinished_mark(
    runtime::World& world,
    const Topology& topology,
    std::set<std::string> clusters,
    std::string mark
) {
    const auto change = [&](client::ClusterClient& cluster, std::string stored) -> Task<void> {
        if (stored == mark) co_return;
        std::vector<client::ConfigChange> changes{{.key = unfinished_mark_key(), .value = mark}};
        if (mark.empty()) changes.front().operation = client::ConfigChange::Operation::kDelete;
        client::Admin admin(cluster);
        (void)co_await admin.alter_configs(
            {client::ConfigResource::Type::kBroker, ""},
            std::move(changes),
            world.now() + kMarkChangeTimeout
        );
    };
    co_await visit_unfinished_marks(
        world, topology, std::move(clusters), kMarkChangeTimeout, change
    );
}

Task<Result<std::string>> read_unfinished_deployment(client::ClusterClient& cluster) {
    auto keys = co_await read_revision_keys(cluster, cluster.world().now() + kMarkReadTimeout);
    if (!keys) co_return fail(keys.error());
    const std::string mark = (*keys)[unfinished_mark_key()];
    if (mark.empty()) co_return mark;
    co_return mark +
        " is only partly applied; unless `sealane topology apply` is running, rerun it";
}

}  // namespace sealane::topology
