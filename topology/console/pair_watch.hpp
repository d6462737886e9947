#pragma once
// Keeps a row on the console's board for each primary with its standby.

#include "topology/console/console_state.hpp"
#include "topology/console/pair_rows.hpp"

namespace sealane::topology {

class PairWatch {
 public:
    explicit PairWatch(ConsoleState& state);
    void start();

 private:
    [[nodiscard]] runtime::Task<void> watch(const ShownPair& listed);
    // Asks every broker, which takes long while one is down, so it has a task of its own.
    [[nodiscard]] runtime::Task<void> watch_listeners(const Pair& pair);
    [[nodiscard]] bool can_judge(const ShownPair& pair) const;
    [[nodiscard]] runtime::Task<void> find_primary(const ShownPair& pair, SeenPair& seen);

    ConsoleState& state_;
    std::vector<ShownPair> pairs_;
};

}  // namespace sealane::topology
