#pragma once
// Whether clients may do at the standby of a link what they may do at its primary.

#include "topology/drill/drill_state.hpp"
#include "topology/links/link_status.hpp"

namespace sealane::topology {

// Compares the access control lists about the link's topics and groups. A principal of the
// primary's domain counts as the one of the same name in the standby's.
[[nodiscard]] runtime::Task<ReadinessCheck> compare_client_rights(
    ClusterPool& pool, const Link& link, Instant deadline
);

}  // namespace sealane::topology
