#pragma once
// What the topology file says and what runs, as far as they differ: looked at now and then, with
// what can be known without logging in anywhere.

#include "topology/console/console_state.hpp"
#include "topology/deploy/differences.hpp"

namespace sealane::topology {

class DifferenceWatch {
 public:
    explicit DifferenceWatch(ConsoleState& state);
    // Its task is the state's, and ends with it.
    void start();

 private:
    [[nodiscard]] runtime::Task<void> watch();
    void compare_brokers(Differences& found) const;
    [[nodiscard]] runtime::Task<void> compare_hosts(Differences& found) const;

    ConsoleState& state_;
};

}  // namespace sealane::topology
