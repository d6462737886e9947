#pragma once
// The last step of every failover command: does the cluster that it names serve clients?

#include "topology/links/link_status.hpp"

namespace sealane::topology {

// Fails with kPolicyViolation, and says why, if the link's target still refuses the clients of its
// pair or lacks a lease after 10 s.
[[nodiscard]] runtime::Task<Status> check_working_primary(ClusterPool& pool, const Link& link);

}  // namespace sealane::topology
