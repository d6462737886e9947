#pragma once
// The state of a link, from the links and fences that its target reports.

#include "topology/judge/inquiry.hpp"

namespace sealane::topology {

void take_stored_state(const Link& link, const LinkAtTarget& stored, LinkStatus& status);
// The state of a replica link other than the one that is being judged. It has no positions.
[[nodiscard]] Result<LinkStatus> replica_state(Inquiry& inquiry, const Link& link);

// Returns a fence without topics if the cluster has none of that link.
[[nodiscard]] const ClusterRoles::Fence& fence_of(const ClusterRoles& roles, const Link& link);
// Whether the link's source, which reports `roles`, has become the standby of its target.
[[nodiscard]] bool source_follows(
    const Topology& topology, const Link& link, const LinkStatus& status, const ClusterRoles& roles
);

}  // namespace sealane::topology
