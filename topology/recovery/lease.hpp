#pragma once
// What an operator may do about the lease of a link with `on_isolation: stop`. For other links
// these functions do nothing.

#include "topology/links/link_status.hpp"

namespace sealane::topology {

// Makes the source need its lease again. Call it before the target follows and could take over.
[[nodiscard]] runtime::Task<Status> resume_lease(
    ClusterPool& pool, const Link& link, Instant deadline
);
// Refuses if the target or the witness knows that the target has taken over.
[[nodiscard]] runtime::Task<Status> check_may_continue_alone(
    ClusterPool& pool, const Link& link, Instant deadline
);
// Lets the source accept writes without a lease until it hears from the target again.
[[nodiscard]] runtime::Task<Status> waive_lease(
    ClusterPool& pool, const Link& link, Instant deadline
);
// No lease stops the target, so the source may continue only if the operator says that it is off.
[[nodiscard]] Status check_target_is_off(const Link& link, bool operator_says_so);
// Refuses a pair's cluster with empty disks, which serves no clients until it has heard the other.
[[nodiscard]] runtime::Task<Status> check_has_pairs_data(
    ClusterPool& pool, const Link& link, Instant deadline
);
// Refuses a pair's cluster that is fenced, which a waiver would not make the primary.
[[nodiscard]] runtime::Task<Status> check_is_not_replaced(
    ClusterPool& pool, const Link& link, Instant deadline
);

}  // namespace sealane::topology
