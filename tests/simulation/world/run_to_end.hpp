#pragma once
// For tests of one shell in a simulated world.

#include "common/runtime/task_group.hpp"
#include "tests/simulation/world/sim_world.hpp"

#include <functional>

namespace sealane::simulation {

// Runs the coroutine, and everything else, until it has ended; that must be within `limit`.
inline void run_to_end(
    SimWorld& world, const std::function<runtime::Task<void>()>& body, Duration limit = 1h
) {
    bool done = false;
    runtime::TaskGroup group(world);
    group.spawn([&]() -> runtime::Task<void> {
        co_await body();
        done = true;
    });
    const bool ended = world.simulator().run_until([&] { return done; }, world.now() + limit);
    SEALANE_ASSERT(ended);
    world.simulator().settle();
}

}  // namespace sealane::simulation
