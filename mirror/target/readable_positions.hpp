#pragma once
// ReadablePositions: which of a link's positions consumers of the target can read up to. The target
// may have records that it does not show yet: a synchronous pair until its standby has confirmed
// them, and any cluster after an append that has timed out.

#include "common/runtime/task_group.hpp"
#include "mirror/target/link_board.hpp"

#include <map>

namespace sealane::mirror {

class ReadablePositions {
 public:
    explicit ReadablePositions(LinkBoard& board) : board_(board) {}

    // Waits briefly for the target to show the present positions. A later call looks again at those
    // that it has not shown. Positions that have not moved cost no request.
    [[nodiscard]] runtime::Task<void> update(runtime::TaskGroup& tasks);
    // The last source offset that was found readable, or kNoOffset.
    [[nodiscard]] Offset of(const kafka::MirrorOrigin& origin) const;

 private:
    using Positions = std::map<kafka::MirrorOrigin, Offset>;
    // The positions are readable when the target partition shows its log up to `log_end`.
    struct Awaited {
        Positions positions;
        Offset log_end;
    };

    void forget_lost_positions();
    [[nodiscard]] runtime::Task<void> await_new_positions();
    [[nodiscard]] runtime::Task<void> take_shown_positions();

    LinkBoard& board_;
    Positions readable_;
    std::map<TopicPartition, Awaited> awaited_;  // by target partition
};

}  // namespace sealane::mirror
