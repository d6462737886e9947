#pragma once
// A cluster's health, reduced to what the status of a topology needs.

#include "topology/cluster/cluster_health.hpp"
#include "topology/judge/topology_answers.hpp"

#include <algorithm>

namespace sealane::topology {

[[nodiscard]] inline ClusterService cluster_service_of(const ClusterHealth& health) {
    if (health.healthy()) return ClusterService::kHealthy;
    const bool refuses_writes = std::ranges::any_of(health.findings, [](const HealthFinding& one) {
        return one.kind == "leaderless" || one.kind == "under-min-isr" || one.kind == "disk-full" ||
               one.kind == "log-offline";
    });
    return refuses_writes ? ClusterService::kRefusesWrites : ClusterService::kUnhealthy;
}

}  // namespace sealane::topology
