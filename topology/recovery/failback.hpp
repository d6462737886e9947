#pragma once
// A failback makes a link's source the primary again: it rejoins, and the reverse link switches
// over. A failback stores no state of its own, so a rerun finds its step from the two links.

#include "topology/base/operation.hpp"
#include "topology/model/subject.hpp"
#include "topology/recovery/site.hpp"

namespace sealane::topology {

enum class FailbackStep : std::uint8_t {
    kNone,        // the source is the primary
    kRejoin,      // followed by the switchover
    kSwitchOver,  // it has begun, and is resumed
};

// Changes nothing. Without a reverse link, it returns kNone or fails.
[[nodiscard]] runtime::Task<Result<FailbackStep>> plan_failback(
    ClusterPool& pool, const Link& link, Instant deadline
);
// Waits until the link could switch over. After `timeout`, the error says why it cannot.
[[nodiscard]] runtime::Task<Status> await_switchover_checks(
    OperationContext context, ClusterPool& pool, const Link& link, Duration timeout
);

// In both lists, the links come before the pairs, because a pair waits for its far standby.

// Returns the pairs and links whose original primary is at the site, and fails if there are none.
[[nodiscard]] Result<std::vector<Subject>> failbacks_to_site(
    const Topology& topology, const SiteOrder& site
);
// Returns those whose cluster at the site has been replaced as the primary, or may have been.
[[nodiscard]] runtime::Task<Result<std::vector<Subject>>> rejoins_at_site(
    ClusterPool& pool, SiteOrder site
);

}  // namespace sealane::topology
