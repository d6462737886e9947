#include "topology/status/pending_changes.hpp"

#include "topology/base/suggested_command.hpp"
#include "topology/deploy/clusters/unfinished_mark.hpp"
#include "topology/deploy/hosts/running_configuration.hpp"
#include "topology/model/kubernetes.hpp"

namespace sealane::topology {

runtime::Task<std::vector<PendingAtCluster>> read_pending_changes(
    ClusterPool& pool, std::string cluster, const DeploymentNotes& notes
) {
    std::vector<PendingAtCluster> pending;
    const std::string rerun = SuggestedCommand{"topology apply"}.text();
    for (const auto& [name, warning] : notes.unfinished) {
        if (!warning || warning->empty() || !pending.empty()) continue;
        const auto mark = co_await read_unfinished_mark(**pool.get(name));
        if (!mark) {
            pending.push_back(
                {"a deployment is unfinished: " + mark.error().to_string(), rerun, false}
            );
        } else if (mark->pending.contains(cluster)) {
            pending.push_back({mark->revision + " is still pending at " + cluster, rerun});
        }
    }
    const Topology& topology = pool.topology();
    const Cluster* const site = topology.find_cluster(cluster);
    if (site == nullptr || kubernetes_of(topology, *site) == nullptr) co_return pending;
    const auto is_at_site = [site](const HostFolder& one) {
        const bool is_broker = one.configuration.name == "broker.yaml";
        return one.in_pod && site->domain == one.domain &&
               (!is_broker || site->name == one.name.substr(0, one.name.rfind('-')));
    };
    const ComparedConfigurations pods =
        co_await compare_configurations(pool.world(), topology, is_at_site);
    for (const Difference& one : pods.found) pending.push_back({one.what, one.next});
    if (!pods.unknown.empty())
        pending.push_back(
            {"not compared: " + pods.unknown.front(),
             SuggestedCommand{"topology drift"}.text(),
             false}
        );
    co_return pending;
}

}  // namespace sealane::topology
