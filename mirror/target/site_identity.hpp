#pragma once
// A site that dials is admitted by its certificate, but it states its cluster ID itself. With the
// ID of another site, it would continue and move that site's positions.

#include "mirror/target/link_board.hpp"

namespace sealane::mirror {

// kPolicyViolation: the target knows the source's cluster ID from the link of another peer.
[[nodiscard]] runtime::Task<Status> check_site_identity(LinkBoard& board);

}  // namespace sealane::mirror
