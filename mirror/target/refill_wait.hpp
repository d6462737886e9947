#pragma once
// A site's link into a rebuilt region begins a topic only after the region's refill links have
// delivered what its sibling had. The site's newer records then follow the older ones.

#include "mirror/target/link_board.hpp"

namespace sealane::mirror {

// Returns why the link must not write to the target topic yet, or an empty text if it may.
[[nodiscard]] runtime::Task<Result<std::string>> find_pending_refill(
    LinkBoard& board, std::string target
);

}  // namespace sealane::mirror
