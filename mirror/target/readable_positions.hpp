#pragma once
// ReadablePositions: which of a link's positions consumers of the target can read up to. The target
// may have records that it does not show yet: a synchronous pair until its standby has confirmed
// them, and any cluster after an append that has timed out.

#include "mirror/target/link_board.hpp"

#include <map>

namespace sealane::mirror {

class ReadablePositions {
 public:
    explicit ReadablePositions(LinkBoard& board) : board_(board) {}

    // Takes the present positions, and waits for a limited time until the target shows them.
    // Positions that have not moved cost no request.
    [[nodiscard]] runtime::Task<void> update();
    // The source offset that the last update() has found readable, or kNoOffset.
    [[nodiscard]] Offset of(const kafka::MirrorOrigin& origin) const;

 private:
    using Positions = std::map<kafka::MirrorOrigin, Offset>;

    LinkBoard& board_;
    Positions readable_;
};

}  // namespace sealane::mirror
