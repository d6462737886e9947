#pragma once
// What must be true after moves, of what the three clusters hold. Pure.

#include "tests/checker/violation.hpp"
#include "tests/simulation/scenario/moving_clients.hpp"

namespace sealane::simulation {

struct Moved {
    const WholeCluster& writer;
    const WholeCluster& standby;
    const WholeCluster& region;
    const std::vector<MovingWriter>& clients;
    const MovingGroup& group;
    bool only_planned = true;
    // A standby was given up after it had taken over: the aggregate reads again what the old writer
    // had alone.
    bool gives_up = false;
};
//   diverged     the standby holds something else than the writer
//   lost-write   acknowledged, and neither in the writer's log nor kept in a salvage.*
//   doubled      twice in a log, though it was sent once
//   not-carried  the aggregate lacks a record of the writer
//   unexplained  the aggregate has a record that is neither in the writer's log nor kept
//   cut          a planned move has cut what was acknowledged
//   skipped      the group has not read a record of the writer
[[nodiscard]] std::vector<checker::Violation> judge_moves(const Moved& moved);

// How often one cluster has acknowledged what was sent after an acknowledgement of the other.
[[nodiscard]] std::size_t changes_of_writer(const std::vector<MovingWriter>& clients);

}  // namespace sealane::simulation
