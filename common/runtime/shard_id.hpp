#pragma once
// Where a task runs. Tasks of one shard run one at a time, and different shards run in parallel.
// README.md says what a task may touch.

#include <cstdint>
#include <utility>

namespace sealane::runtime {

using ShardId = std::uint32_t;

inline constexpr ShardId kFirstShard = 0;
// A task that runs here pauses all shards until its next suspension. Programs start here, and in a
// World with one shard, all tasks stay here.
inline constexpr ShardId kEveryShard = 511;

// Marks the calling thread as running a shard. It must not live across a suspension.
class ShardScope {
 public:
    explicit ShardScope(ShardId shard) : outer_(std::exchange(current, shard)) {}
    ~ShardScope() { current = outer_; }
    ShardScope(const ShardScope&) = delete;
    ShardScope& operator=(const ShardScope&) = delete;

 private:
    friend ShardId this_shard();
    static inline thread_local constinit ShardId current = kEveryShard;
    ShardId outer_;
};

[[nodiscard]] inline ShardId this_shard() {
    return ShardScope::current;
}

// Whether the caller may touch what that shard owns.
[[nodiscard]] inline bool holds_shard(ShardId shard) {
    return this_shard() == shard || this_shard() == kEveryShard;
}

// A single shard that the caller holds.
[[nodiscard]] inline ShardId local_shard() {
    return this_shard() == kEveryShard ? kFirstShard : this_shard();
}

}  // namespace sealane::runtime
