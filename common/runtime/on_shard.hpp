#pragma once
// The calls that take a task to another shard and back. Each is a suspension, during which anything
// may change. The work may use the caller's variables, because the caller waits for it.

#include "common/runtime/world.hpp"

#include <functional>
#include <span>
#include <type_traits>
#include <utility>

namespace sealane::runtime {

// `work` returns a Task. It is called on `shard`, and may move on from there.
template <class Work>
[[nodiscard]] std::invoke_result_t<Work&> on_shard(World& world, ShardId shard, Work work) {
    WaitQueue& waits = world.waits();
    const ShardId home = this_shard();
    if (!waits.is_on(shard)) co_await waits.move_to(shard);
    if constexpr (std::is_same_v<std::invoke_result_t<Work&>, Task<void>>) {
        co_await work();
        if (!waits.is_on(home)) co_await waits.move_to(home);
    } else {
        auto outcome = co_await work();
        if (!waits.is_on(home)) co_await waits.move_to(home);
        co_return outcome;
    }
}

// Runs `work` once, while it holds all shards.
template <class Work>
[[nodiscard]] std::invoke_result_t<Work&> on_every_shard(World& world, Work work) {
    return on_shard(world, kEveryShard, std::move(work));
}

// Runs `work` on each of these shards in parallel, and waits for all of them.
[[nodiscard]] Task<void> on_each_shard(
    World& world, std::span<const ShardId> shards, std::function<Task<void>(ShardId)> work
);

// Runs `message` at once if the caller holds that shard. Otherwise it is sent, and nobody waits.
template <class Message>
void tell_shard(World& world, ShardId shard, Message message) {
    if (holds_shard(shard)) {
        message();
    } else {
        world.waits().post(shard, std::move(message));
    }
}

// For work that touches only the caller's variables. If it takes as long as copying 32 KiB or
// more, another shard does it, so that the caller's shard can continue.
[[nodiscard]] Task<void> on_spare_shard(
    World& world, std::size_t bytes, std::function<void()> work
);

}  // namespace sealane::runtime
