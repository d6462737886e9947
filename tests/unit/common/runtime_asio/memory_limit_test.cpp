#include "common/runtime_asio/memory_limit.hpp"

#include "tests/unit/common/runtime_asio/world_fixture.hpp"

#include <fstream>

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

}  // namespace
}  // namespace sealane::asio_runtime
