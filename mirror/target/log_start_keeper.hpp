#pragma once
// LogStartKeeper: moves the log starts of a pair's standby to those of the primary, as a follower
// does within a cluster. A copy that ends below the primary's log start begins again there.

#include "mirror/target/link_board.hpp"

#include <map>
#include <vector>

namespace sealane::mirror {

class LogStartKeeper {
 public:
    LogStartKeeper(LinkBoard& board, runtime::TaskGroup& tasks) : board_(board), tasks_(tasks) {}

    // Runs until the group stops.
    [[nodiscard]] runtime::Task<void> loop();

 private:
    struct Move {
        LinkBoard::Key key;
        Offset start{};
        Offset copy_end{};  // below `start` if the copy has to begin again
    };
    [[nodiscard]] std::map<BrokerId, std::vector<Move>> due_by_leader() const;
    [[nodiscard]] runtime::Task<void> send(BrokerId leader, std::vector<Move> moves);
    void on_moved(const Move& move, CarriedPartition& carried);

    LinkBoard& board_;
    runtime::TaskGroup& tasks_;
};

}  // namespace sealane::mirror
