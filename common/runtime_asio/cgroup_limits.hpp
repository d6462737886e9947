#pragma once
// The limits of this process's control group (cgroups(7), versions 1 and 2). Each function returns
// the lowest limit of the group and its ancestors, or zero when none has one. Tests pass a
// directory of their own as `root`.

#include <cstdint>
#include <string>

namespace sealane::asio_runtime {

// In bytes. memory.high counts too, because the kernel throttles a process that exceeds it.
[[nodiscard]] std::uint64_t cgroup_memory_limit(const std::string& root = "");
// The CPU quota in processors, rounded up.
[[nodiscard]] std::uint64_t cgroup_cpu_limit(const std::string& root = "");

}  // namespace sealane::asio_runtime
