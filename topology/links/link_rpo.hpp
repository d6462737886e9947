#pragma once
// Holds a link's replication lag against its RPO objective.

#include "topology/links/link_status.hpp"

namespace sealane::topology {

// Estimates `lag_ms` from the clusters alone, for a link whose mirror cannot be asked. Producers
// may set old timestamps, so records count as overdue only if the target still lacks them a second
// later.
[[nodiscard]] runtime::Task<void> measure_rpo(
    ClusterPool& pool, const Link& link, LinkStatus& status, Instant deadline
);

}  // namespace sealane::topology
