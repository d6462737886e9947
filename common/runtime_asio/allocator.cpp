#include "common/runtime_asio/allocator.hpp"

#include "common/runtime_asio/cgroup_limits.hpp"

#include <malloc.h>

namespace sealane::asio_runtime {
namespace {

constexpr int kMostKeptBytes = 256 * 1024 * 1024;
// DEFAULT_MMAP_THRESHOLD_MAX of mallopt(3), which glibc enforces up to version 2.34.
constexpr int kPortableMmapThreshold = 32 * 1024 * 1024;

}  // namespace

void keep_freed_memory(runtime::World& world) {
    const std::uint64_t share = cgroup_memory_limit() / 16;
    const std::uint64_t kept = share != 0 && share < kMostKeptBytes ? share : kMostKeptBytes;
    // Each shard's thread has its own arena.
    if (!set_allocator_thresholds(static_cast<int>(kept / world.shard_count()), ::mallopt))
        world.log("runtime").info("the allocator refuses mallopt, and keeps its own thresholds");
}

// Setting M_TRIM_THRESHOLD alone would freeze the other threshold at 128 KiB, so that each larger
// buffer would be mapped and cleared.
bool set_allocator_thresholds(
    int kept_bytes_per_arena, const std::function<int(int option, int value)>& set_option
) {
    const bool is_raised = set_option(M_MMAP_THRESHOLD, kMostKeptBytes) == 1 ||
                           set_option(M_MMAP_THRESHOLD, kPortableMmapThreshold) == 1;
    return is_raised && set_option(M_TRIM_THRESHOLD, kept_bytes_per_arena) == 1;
}

}  // namespace sealane::asio_runtime
