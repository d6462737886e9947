#pragma once
// Links with `on_isolation: stop`: how the source's lease stands, and what an operator may do about
// it.

#include "topology/links/link_status.hpp"

namespace sealane::topology {

// Asks every broker of the source, and tells of the one that is worst off.
[[nodiscard]] runtime::Task<LeaseStatus> lease_status(
    ClusterPool& pool, const Link& link, Instant deadline
);

// Before the link's target follows, and so could take over: the source needs its lease again.
[[nodiscard]] runtime::Task<Status> resume_lease(
    ClusterPool& pool, const Link& link, Instant deadline
);

[[nodiscard]] std::string waive_command(const Link& link);
[[nodiscard]] runtime::Task<Status> waive_lease(
    ClusterPool& pool, const Link& link, Instant deadline
);

}  // namespace sealane::topology
