#include "common/runtime_asio/memory_limit.hpp"

#include <algorithm>
#include <fstream>

namespace sealane::asio_runtime {
namespace {

// Version 1 writes "no limit" as a number near 2^63, version 2 as "max".
constexpr std::uint64_t kUnlimitedMemory = 1ULL << 62U;

// In a container the group's own directory may be mounted as the root, so missing files are normal.
std::uint64_t lowest_limit_above(const std::string& mount, std::string group, const char* file) {
    std::uint64_t lowest = kUnlimitedMemory;
    for (;;) {
        std::uint64_t limit = 0;
        if (std::ifstream(mount + group + "/" + file) >> limit) lowest = std::min(lowest, limit);
        const auto slash = group.rfind('/');
        if (slash == std::string::npos) return lowest;
        group.resize(slash);
    }
}

}  // namespace

std::uint64_t cgroup_memory_limit(const std::string& root) {
    const std::string mount = root + "/sys/fs/cgroup";
    std::uint64_t lowest = kUnlimitedMemory;
    std::ifstream groups(root + "/proc/self/cgroup");
    // Each line is "hierarchy:controllers:path". Version 2 lists no controllers.
    for (std::string line; std::getline(groups, line);) {
        const auto first = line.find(':');
        const auto second = line.find(':', first + 1);
        if (second == std::string::npos) continue;
        const std::string controllers = line.substr(first + 1, second - first - 1);
        const std::string group = line.substr(second + 1);
        if (controllers.empty()) {
            lowest = std::min(lowest, lowest_limit_above(mount, group, "memory.max"));
        } else if (controllers == "memory") {
            const auto limit =
                lowest_limit_above(mount + "/memory", group, "memory.limit_in_bytes");
            lowest = std::min(lowest, limit);
        }
    }
    return lowest == kUnlimitedMemory ? 0 : lowest;
}

}  // namespace sealane::asio_runtime
