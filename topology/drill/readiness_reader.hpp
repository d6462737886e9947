#pragma once
// Looks at everything that a failover over a link would need, and changes nothing.

#include "topology/drill/drill_state.hpp"
#include "topology/drill/offsite_copies.hpp"
#include "topology/links/link_status.hpp"
#include "topology/links/pair_access.hpp"

namespace sealane::topology {

[[nodiscard]] runtime::Task<std::vector<ReadinessCheck>> check_readiness(
    ClusterPool& pool,
    const Link& link,
    Instant deadline,
    PairLogin login = {},
    DeploymentKind deployment = DeploymentKind::kOnHosts
);

}  // namespace sealane::topology
