#pragma once
// Tunes glibc's allocator for servers, whose large buffers come and go.

#include "common/runtime/world.hpp"

#include <functional>

namespace sealane::asio_runtime {

// Keeps up to 256 MiB of freed memory for reuse, but at most 1/16 of a cgroup's limit. Logs it if
// the allocator refuses that.
void keep_freed_memory(runtime::World& world);

// `set_option` works like mallopt(3). Returns whether both thresholds are set.
[[nodiscard]] bool set_allocator_thresholds(
    int kept_bytes_per_arena, const std::function<int(int option, int value)>& set_option
);

}  // namespace sealane::asio_runtime
