#pragma once
// What runs differently from the topology file, each with the command that leads on.

#include "common/client/cluster_client.hpp"
#include "topology/cluster/cluster_state.hpp"
#include "topology/deploy/hosts/host_plan.hpp"
#include "topology/links/cluster_pool.hpp"

#include <boost/json/array.hpp>

#include <string>
#include <vector>

namespace sealane::topology {

struct Difference {
    std::string what;
    std::string next;
};
using Differences = std::vector<Difference>;
[[nodiscard]] boost::json::array differences_json(const Differences& found);

// Brokers that belong to the cluster and that the file does not have.
void find_strange_brokers(const Cluster& cluster, const ClusterState& state, Differences& found);
// Brokers that the file has and that do not take part.
void find_missing_brokers(const Cluster& cluster, const ClusterState& state, Differences& found);
// Links on the /status page of a domain's mirror that the file does not have.
void find_strange_links(
    const Topology& topology,
    const std::string& domain,
    const boost::json::value& page,
    Differences& found
);
// Settings of live brokers that were changed since they run. An error: a broker did not tell.
[[nodiscard]] runtime::Task<Status> find_changed_settings(
    client::ClusterClient& client,
    const Cluster& cluster,
    std::vector<BrokerId> live,
    Differences& found,
    Instant deadline
);
// The process must have been looked at, and have work.
[[nodiscard]] Difference difference_of(const PlannedProcess& process);

// Mirrors that report to the pair's clusters from more hosts than the file lists.
[[nodiscard]] runtime::Task<Status> find_strange_mirrors(
    ClusterPool& pool, const Pair& pair, Differences& found, Instant deadline
);

}  // namespace sealane::topology
