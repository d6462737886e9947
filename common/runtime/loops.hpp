#pragma once
// Loops: the event loops of a World and the messages between them. Threads in the real World, turns
// of one virtual time in the simulated one. Programs use Shards, which stands on this.

#include "common/runtime/network.hpp"
#include "common/runtime/shard_plan.hpp"
#include "common/runtime/wait_queue.hpp"

#include <functional>

namespace sealane::runtime {

class Loops {
 public:
    using Message = std::move_only_function<void()>;

    virtual ~Loops() = default;
    [[nodiscard]] virtual ShardId count() const = 0;
    // Called on `from`; one of the two is the owner. The message runs and is destroyed on `to`,
    // outside of any task, after all that `from` sent there before.
    virtual void send(ShardId from, ShardId to, Message message) = 0;
    // Processor time so far. Called on the owner.
    [[nodiscard]] virtual Duration spent(ShardId shard) const = 0;
    // Called on that shard.
    [[nodiscard]] virtual WaitQueue& waits(ShardId shard) = 0;
    // A stream that nobody reads or writes is released where it is, and adopted where it goes.
    virtual void release(Stream& stream) = 0;
    virtual void adopt(Stream& stream, ShardId here) = 0;
};

}  // namespace sealane::runtime
