#pragma once
// The limits of this process's control group (cgroups(7), versions 1 and 2). Each function returns
// the lowest limit of the group and its ancestors, or zero when none has one. Tests pass a
// directory of their own as `root`.

#include "common/base/result.hpp"

#include <cstdint>
#include <string>

namespace sealane::asio_runtime {

// In bytes. memory.high counts too, because the kernel throttles a process that exceeds it.
[[nodiscard]] std::uint64_t cgroup_memory_limit(const std::string& root = "");
// The CPU quota in processors, rounded up.
[[nodiscard]] std::uint64_t cgroup_cpu_limit(const std::string& root = "");
// The value of SEALANE_CPUS, or zero if it is unset. It declares a share of the host that no quota
// shows, such as the CPU request of a pod.
[[nodiscard]] Result<std::uint32_t> declared_cpus();

}  // namespace sealane::asio_runtime
