#pragma once
// The fence of a far standby, which has taken over from both clusters of a pair. Deciders.
//
// A  It covers every topic in its scope, including the copies at the pair's standby.
// B  The pair's roles are independent of it. A failover within the pair does not lift it.
// C  Only the pair's primary follows the far cluster, and passes the records on to its standby.

#include "broker/failover/fence.hpp"

namespace sealane::broker {

// Each side of a far link may have begun ranges of leader epochs that the other never heard of. A
// cluster that takes over skips so many ranges, so that clients accept its epochs. The near
// clusters skip more when they give up a far standby that they have not followed.
[[nodiscard]] LeaderEpoch above_unheard_near_epochs(LeaderEpoch known);
[[nodiscard]] LeaderEpoch above_unheard_far_epochs(LeaderEpoch known);

// Applies rule A to `fence.topics`.
void cover_far_scope(const Image& image, const LinkTable& links, Fence& fence);

// Returns a far fence that holds over topics in the scope of `pair_link`, or null.
[[nodiscard]] const Fence* far_fence_over(const FenceTable& fences, const LinkState& pair_link);

// Whether the link's source is a far standby that is the primary now.
[[nodiscard]] bool is_failback_link(const FenceTable& fences, const LinkState& link);

// Applies rule C to a link that is to fill the topic.
[[nodiscard]] Status check_may_follow_far(
    const LinkTable& links, const FenceTable& fences, const LinkState& link, std::string_view topic
);

// Returns the link as one that neither follows the far standby nor has taken over from it.
[[nodiscard]] LinkState idle_failback_link(const LinkState& link);

// Applies rule C to a cluster that gets `pair_fence` from the other cluster of its pair.
[[nodiscard]] Records stop_following_far(const Image& image, const Fence& pair_fence);

}  // namespace sealane::broker
