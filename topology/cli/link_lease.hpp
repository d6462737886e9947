#pragma once
// Links with `on_isolation: stop`: how the source's lease stands, and what an operator may do about
// it.

#include "topology/cli/link_status.hpp"

namespace sealane::topology {

inline constexpr std::string_view kOtherSideIsOff = "other-side-is-off";

// Asks every broker of the source, and tells of the one that is worst off.
[[nodiscard]] runtime::Task<LeaseStatus> lease_status(
    ClusterPool& pool, const Link& link, Instant deadline
);

// Before the link's target follows, and so could take over: the source needs its lease again.
[[nodiscard]] runtime::Task<Status> resume_lease(
    ClusterPool& pool, const Link& link, Instant deadline
);

// No lease keeps the link's target from writing, so its source goes on only at the operator's word.
[[nodiscard]] Status check_target_is_off(const Invocation& invocation, const Link& link);
[[nodiscard]] runtime::Task<Status> waive_lease(
    ClusterPool& pool, const Link& link, Instant deadline
);

// sealane link waive
[[nodiscard]] runtime::Task<ExitCode> waive(
    CommandContext context, const Topology& topology, const Link& link
);

}  // namespace sealane::topology
