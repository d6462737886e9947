#pragma once
// Whoever connects to a listener, one after the other, until the tasks stop.

#include "common/runtime/task_group.hpp"
#include "common/runtime/world.hpp"

#include <functional>
#include <memory>

namespace sealane::mirror {

// All outlive the task.
[[nodiscard]] runtime::Task<void> accept_streams(
    runtime::Listener& listener,
    runtime::TaskGroup& tasks,
    runtime::Log& log,
    std::function<void(std::unique_ptr<runtime::Stream>)> take
);

}  // namespace sealane::mirror
