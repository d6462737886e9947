#pragma once
// The old writer of a link that has failed over: whether it is fenced, and what it has that the new
// one never got.

#include "topology/links/link_status.hpp"

namespace sealane::topology {

// `status` has the log ends of both clusters.
[[nodiscard]] runtime::Task<LossCount> count_unreplicated(
    ClusterPool& pool, const Link& link, const LinkStatus& status, Instant deadline
);

// Whether the source has become the target's standby since, and gets what it lacks.
[[nodiscard]] runtime::Task<Result<bool>> follows_target(
    ClusterPool& pool, const Link& link, const LinkStatus& status, Instant deadline
);
// Names a failover of the link among all that it has had.
[[nodiscard]] std::string wreck_name(const LinkStatus& status);

// Names a partition at the target that keeps a failover from finishing, and the way out. Empty if
// there is none.
[[nodiscard]] runtime::Task<Result<std::string>> failover_obstacle(
    ClusterPool& pool, const Link& link, const LinkStatus& status, Instant deadline
);

// Why a source that the pool does not reach is not fenced.
[[nodiscard]] std::string unfenced_text(const ClusterPool& pool, const std::string& from);

}  // namespace sealane::topology
