#pragma once
// Tiered storage: the store in which a cluster's brokers keep old segments.

#include "topology/model/topology.hpp"

#include <algorithm>

namespace sealane::topology {

// The first cluster that has the store as its tier, or null.
[[nodiscard]] inline const Cluster* find_tiered_cluster(
    const Topology& topology, std::string_view store
) {
    const auto found = std::ranges::find_if(topology.clusters, [store](const Cluster& cluster) {
        return cluster.tier && cluster.tier->value == store;
    });
    return found == topology.clusters.end() ? nullptr : &*found;
}

// Null if the cluster has no tier, or if it names an unknown store.
[[nodiscard]] inline const BackupStore* find_tier_store(
    const Topology& topology, const Cluster& cluster
) {
    return cluster.tier ? topology.find_store(cluster.tier->value) : nullptr;
}

// Brokers add their cluster's ID. So clusters can share a store, and keep their objects when
// renamed.
[[nodiscard]] inline std::string tier_url(const config::StoreAccess& store) {
    return store.url + (store.url.ends_with('/') ? "tier" : "/tier");
}

}  // namespace sealane::topology
