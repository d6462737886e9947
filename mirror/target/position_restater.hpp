#pragma once
// Repeats the positions of an aggregate link whose announcements retention may have deleted. The
// target's replicas remember them anyway. A new replica or standby copies the log from its present
// start, and would otherwise let the link replicate an idle partition again.

#include "mirror/target/link_board.hpp"

namespace sealane::mirror {

// Runs until `tasks` stops. It needs only the target, because retention continues while the source
// is offline or the link is paused.
[[nodiscard]] runtime::Task<void> keep_restating_positions(
    LinkBoard& board, runtime::TaskGroup& tasks, std::function<bool()> is_active
);

}  // namespace sealane::mirror
