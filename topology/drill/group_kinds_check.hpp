#pragma once
// Whether a link's target has what groups need besides committed offsets: their kind, the start
// offsets of share groups, and their settings.

#include "topology/drill/drill_state.hpp"
#include "topology/links/link_status.hpp"

namespace sealane::topology {

// The result is empty if there are only consumer groups, and their settings are equal.
[[nodiscard]] runtime::Task<std::vector<ReadinessCheck>> check_group_kinds(
    client::ClusterClient& primary,
    client::ClusterClient& standby,
    const Link& link,
    Instant deadline
);

// The warnings for the preview of a switchover or failover. If the source is lost, they are what
// the mirror knew last.
[[nodiscard]] runtime::Task<std::vector<std::string>> groups_left_behind(
    ClusterPool& pool, const Link& link
);

}  // namespace sealane::topology
