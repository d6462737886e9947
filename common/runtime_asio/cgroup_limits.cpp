#include "common/runtime_asio/cgroup_limits.hpp"

#include <algorithm>
#include <charconv>
#include <cstdlib>
#include <fstream>

namespace sealane::asio_runtime {
namespace {

// Version 1 writes "no limit" as -1 or as a number near 2^63, version 2 as "max".
constexpr std::int64_t kNoCgroupLimit = 1LL << 62U;

// Reads the limit in one group's directory.
using CgroupReader = std::int64_t (*)(const std::string& directory);

std::int64_t number_in_cgroup_file(const std::string& path) {
    std::int64_t number = 0;
    return std::ifstream(path) >> number && number >= 0 ? number : kNoCgroupLimit;
}

std::int64_t processors_of_quota(std::int64_t quota, std::int64_t period) {
    const bool limited = quota > 0 && quota < kNoCgroupLimit && period > 0;
    return limited ? (quota - 1) / period + 1 : kNoCgroupLimit;
}

std::uint64_t lowest_cgroup_limit(
    const std::string& root, const std::string& controller, CgroupReader v2, CgroupReader v1
) {
    std::int64_t lowest = kNoCgroupLimit;
    std::ifstream groups(root + "/proc/self/cgroup");
    // Each line is "hierarchy:controllers:path". Version 2 lists no controllers.
    for (std::string line; std::getline(groups, line);) {
        const auto first = line.find(':');
        const auto second = line.find(':', first + 1);
        if (second == std::string::npos) continue;
        const std::string controllers = line.substr(first + 1, second - first - 1);
        const bool unified = controllers.empty();
        if (!unified && !("," + controllers + ",").contains("," + controller + ",")) continue;
        const std::string mount = root + "/sys/fs/cgroup" + (unified ? "" : "/" + controller);
        // A container's own group may be mounted as the root, so missing files are normal.
        for (std::string group = line.substr(second + 1);; group.resize(group.rfind('/'))) {
            lowest = std::min(lowest, (unified ? v2 : v1)(mount + group));
            if (!group.contains('/')) break;
        }
    }
    return lowest == kNoCgroupLimit ? 0 : static_cast<std::uint64_t>(lowest);
}

}  // namespace

std::uint64_t cgroup_memory_limit(const std::string& root) {
    return lowest_cgroup_limit(
        root,
        "memory",
        [](const std::string& at) {
            return std::min(
                number_in_cgroup_file(at + "/memory.max"),
                number_in_cgroup_file(at + "/memory.high")
            );
        },
        [](const std::string& at) { return number_in_cgroup_file(at + "/memory.limit_in_bytes"); }
    );
}

std::uint64_t cgroup_cpu_limit(const std::string& root) {
    return lowest_cgroup_limit(
        root,
        "cpu",
        [](const std::string& at) {
            std::int64_t quota = 0;
            std::int64_t period = 0;
            std::ifstream(at + "/cpu.max") >> quota >> period;
            return processors_of_quota(quota, period);
        },
        [](const std::string& at) {
            return processors_of_quota(
                number_in_cgroup_file(at + "/cpu.cfs_quota_us"),
                number_in_cgroup_file(at + "/cpu.cfs_period_us")
            );
        }
    );
}

Result<std::uint32_t> declared_cpus() {
    const char* const variable = ::secure_getenv("SEALANE_CPUS");
    const std::string_view text = variable == nullptr ? "" : variable;
    std::uint32_t count = 0;
    const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), count);
    if (text.empty() || (error == std::errc() && *end == '\0')) return count;
    return fail(
        ErrorCode::kBadConfig,
        "SEALANE_CPUS is '" + std::string(text) + "'; set a whole number of CPUs, or unset it"
    );
}

}  // namespace sealane::asio_runtime
