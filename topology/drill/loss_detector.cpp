#include "topology/drill/loss_detector.hpp"

#include "common/client/admin.hpp"

namespace sealane::topology {

runtime::Task<bool> answers(client::ClusterClient& cluster) {
    client::Admin admin(cluster);
    const auto answer = co_await admin.describe_cluster(cluster.world().now() + 1s);
    co_return answer.has_value();
}

runtime::Task<bool> stays_silent(
    client::ClusterClient& cluster, DetectionPlan plan, std::function<bool()> interrupted
) {
    runtime::World& world = cluster.world();
    client::Admin admin(cluster);
    const Instant began = world.now();
    while (!interrupted()) {
        const Instant asked = world.now();
        if (co_await admin.describe_cluster(asked + plan.patience)) break;
        if (world.now() - began >= plan.silence) co_return true;
        co_await world.sleep_until(asked + plan.interval);
    }
    co_return false;
}

}  // namespace sealane::topology
