#include "common/runtime/on_shard.hpp"

#include "common/runtime/task_group.hpp"

#include <algorithm>

namespace sealane::runtime {

Task<void> on_each_shard(
    World& world, std::span<const ShardId> shards, std::function<Task<void>(ShardId)> work
) {
    if (shards.empty()) co_return;
    // The caller does one part itself, after it has sent the others on their way.
    const ShardId own = std::ranges::count(shards, this_shard()) > 0 ? this_shard() : shards.back();
    const auto part = [&](ShardId shard) {
        return on_shard(world, shard, [&work, shard] { return work(shard); });
    };
    TaskGroup others(world);
    for (const ShardId shard : shards)
        if (shard != own) others.spawn([&part, shard] { return part(shard); });
    co_await part(own);
    co_await others.join();
}

Task<void> on_spare_shard(World& world, std::size_t bytes, std::function<void()> work) {
    constexpr std::size_t kSmallestWork = 32U << 10U;
    const ShardId count = world.shard_count();
    if (count == 1 || bytes < kSmallestWork) co_return work();
    const auto distance = static_cast<ShardId>(1 + world.rng().below(count - 1));
    co_await on_shard(world, (local_shard() + distance) % count, [&]() -> Task<void> {
        // The caller's thread may have come along. The next turn is on the shard's own.
        co_await world.waits().give_way();
        co_return work();
    });
}

}  // namespace sealane::runtime
