#pragma once
// File operations that report to a DiskTimer.

#include "broker/stepdown/disk_timer.hpp"
#include "common/runtime/locked.hpp"
#include "common/runtime/world.hpp"

#include <memory>

namespace sealane::broker {

template <class T>
[[nodiscard]] runtime::Task<T> timed_operation(
    const runtime::World& world, runtime::Locked<DiskTimer>& timer, runtime::Task<T> operation
) {
    const DiskTimer::Ticket ticket = timer.lock()->begin(world.now());
    T result = co_await std::move(operation);
    timer.lock()->end(world.now(), ticket);
    co_return result;
}

// `world` and `timer` outlive the file's operations.
[[nodiscard]] std::unique_ptr<runtime::File> timed_file(
    const runtime::World& world,
    runtime::Locked<DiskTimer>& timer,
    std::unique_ptr<runtime::File> file
);

}  // namespace sealane::broker
