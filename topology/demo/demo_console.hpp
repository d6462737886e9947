#pragma once
// The console of a demo: one more process, which runs as whoever has started the demo.

#include "topology/demo/demo_up.hpp"

namespace sealane::topology {

// Starts it where it does not run. The address to open, which holds its key.
[[nodiscard]] runtime::Task<Result<std::string>> start_demo_console(DemoRun& run, Instant deadline);
// The same of one that runs; empty: it does not.
[[nodiscard]] std::string demo_console_address(const DemoHome& home, const DemoState& state);
[[nodiscard]] runtime::Task<void> stop_demo_console(runtime::World& world, const DemoState& state);

}  // namespace sealane::topology
