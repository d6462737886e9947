#include "common/runtime_asio/allocator.hpp"
#include "common/runtime_asio/cgroup_limits.hpp"
#include "tests/unit/common/runtime_asio/world_fixture.hpp"

#include <fstream>
#include <malloc.h>
#include <map>

namespace sealane::asio_runtime {
namespace {

class MemoryLimit : public WorldTest {
 protected:
    void put(const std::string& name, const std::string& text) {
        std::filesystem::create_directories(std::filesystem::path(path(name)).parent_path());
        std::ofstream(path(name)) << text << '\n';
    }
};

TEST_F(MemoryLimit, IsTheLowestOfAGroupAndItsAncestors) {
    put("proc/self/cgroup", "0::/pod/broker");
    put("sys/fs/cgroup/pod/broker/memory.max", "max");
    EXPECT_EQ(cgroup_memory_limit(directory_), 0U);
    put("sys/fs/cgroup/pod/memory.max", "2000");
    put("sys/fs/cgroup/memory.max", "3000");
    EXPECT_EQ(cgroup_memory_limit(directory_), 2000U);
}

TEST_F(MemoryLimit, IsFoundInAContainerWithVersionOne) {
    put("proc/self/cgroup", "5:cpu,cpuacct:/docker/abc\n4:memory:/docker/abc");
    put("sys/fs/cgroup/memory/memory.limit_in_bytes", "9223372036854771712");
    EXPECT_EQ(cgroup_memory_limit(directory_), 0U);
    put("sys/fs/cgroup/memory/memory.limit_in_bytes", "536870912");
    EXPECT_EQ(cgroup_memory_limit(directory_), 536'870'912U);
}

using CpuLimit = MemoryLimit;

TEST_F(CpuLimit, IsTheLowestQuotaRoundedUp) {
    put("proc/self/cgroup", "0::/pod/broker");
    put("sys/fs/cgroup/pod/broker/cpu.max", "max 100000");
    EXPECT_EQ(cgroup_cpu_limit(directory_), 0U);
    put("sys/fs/cgroup/pod/cpu.max", "250000 100000");
    EXPECT_EQ(cgroup_cpu_limit(directory_), 3U);
    put("sys/fs/cgroup/pod/broker/cpu.max", "10000 100000");
    EXPECT_EQ(cgroup_cpu_limit(directory_), 1U);
}

TEST_F(CpuLimit, IsFoundInAContainerWithVersionOne) {
    put("proc/self/cgroup", "6:cpuset:/\n5:cpu,cpuacct:/docker/abc");
    put("sys/fs/cgroup/cpu/cpu.cfs_period_us", "100000");
    put("sys/fs/cgroup/cpu/cpu.cfs_quota_us", "-1");
    EXPECT_EQ(cgroup_cpu_limit(directory_), 0U);
    put("sys/fs/cgroup/cpu/cpu.cfs_quota_us", "200000");
    EXPECT_EQ(cgroup_cpu_limit(directory_), 2U);
}

TEST_F(MemoryLimit, IncludesTheLimitAtWhichTheKernelThrottles) {
    put("proc/self/cgroup", "0::/broker");
    put("sys/fs/cgroup/broker/memory.max", "3000");
    put("sys/fs/cgroup/broker/memory.high", "max");
    EXPECT_EQ(cgroup_memory_limit(directory_), 3000U);
    put("sys/fs/cgroup/broker/memory.high", "2000");
    EXPECT_EQ(cgroup_memory_limit(directory_), 2000U);
}

TEST(Allocator, GetsTheHighestMmapThresholdThatItAccepts) {
    using Options = std::map<int, int>;
    const auto set_with_highest = [](int highest) {
        Options options;
        const bool is_set = set_allocator_thresholds(7, [&](int option, int value) {
            if (option == M_MMAP_THRESHOLD && value > highest) return 0;
            options[option] = value;
            return 1;
        });
        EXPECT_EQ(is_set, !options.empty());
        return options;
    };
    for (const int highest : {256 << 20, 32 << 20})
        EXPECT_EQ(
            set_with_highest(highest), (Options{{M_MMAP_THRESHOLD, highest}, {M_TRIM_THRESHOLD, 7}})
        );
    EXPECT_EQ(set_with_highest(0), Options{});
}

}  // namespace
}  // namespace sealane::asio_runtime
