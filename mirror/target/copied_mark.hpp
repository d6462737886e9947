#pragma once
// Finds the mark of the last replicated batch at the target, for the source side to check.

#include "common/kafka/messages/mirror_append.hpp"
#include "mirror/target/link_board.hpp"

namespace sealane::mirror {

// The mark has no offset if the target no longer has that batch unchanged.
[[nodiscard]] runtime::Task<Result<kafka::SourceMark>> read_copied_mark(
    LinkBoard& board, LinkBoard::Key key, kafka::MirrorPositionsResponse::Partition log
);

}  // namespace sealane::mirror
