#pragma once
// The memory limit of this process's control group (cgroups(7), versions 1 and 2).

#include <cstdint>
#include <string>

namespace sealane::asio_runtime {

// Returns the lowest limit of the group and its ancestors, or zero when none has one. Tests pass a
// directory of their own as `root`.
[[nodiscard]] std::uint64_t cgroup_memory_limit(const std::string& root = "");

}  // namespace sealane::asio_runtime
