#pragma once
// The caches of a broker's logs. Each shard has its own, with an equal share of the limits.

#include "broker/log/segment/file_cache.hpp"
#include "broker/log/tail_cache.hpp"
#include "common/runtime/per_shard.hpp"

#include <algorithm>

namespace sealane::broker {

struct LogCacheLimits {
    std::size_t max_idle_files = 1024;
    std::size_t descriptors = SIZE_MAX;  // for all open segments and indexes, also those in use
    std::size_t tail_bytes = 64U << 20U;
    std::size_t tail_bytes_per_log = 4U << 20U;
};

struct LogCaches {
    LogCaches(runtime::World& world, const LogCacheLimits& limits)
        : files(
              world,
              world.files(),
              share_of(world, limits.max_idle_files),
              share_of(world, limits.descriptors)
          ),
          tails(world, limits.tail_bytes / world.shard_count(), limits.tail_bytes_per_log) {}

    [[nodiscard]] std::size_t descriptors_per_shard() const { return files.local().descriptors(); }

    runtime::PerShard<FileCache> files;
    runtime::PerShard<TailCache> tails;

 private:
    // A shard needs a few files to make progress at all.
    static std::size_t share_of(runtime::World& world, std::size_t files) {
        constexpr std::size_t kFewestFiles = 8;
        return std::max(files / world.shard_count(), std::min(files, kFewestFiles));
    }
};

}  // namespace sealane::broker
