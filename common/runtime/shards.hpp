#pragma once
// Shards: how a World runs its shards, and passes messages between them. The real one has threads,
// and the simulated one delays messages as its seed decides. Programs use on_shard.hpp.

#include "common/runtime/metrics.hpp"
#include "common/runtime/wait_queue.hpp"

namespace sealane::runtime {

// kEveryShard counts as a further shard here, except in count() and cpu_time().
class Shards : public MetricSource {
 public:
    [[nodiscard]] virtual ShardId count() const = 0;
    [[nodiscard]] virtual WaitQueue& waits(ShardId shard) = 0;
    // Any thread may call this. The messages from one shard to another keep their order.
    virtual void send(ShardId to, WaitQueue::Message message) = 0;
    // The caller's own shard has ready tasks, so its WaitQueue::take_turn() must be called.
    virtual void ask_for_turn(ShardId shard) = 0;
    // Whether the remaining ready tasks of the caller's shard should wait for its next turn.
    [[nodiscard]] virtual bool is_turn_over() const = 0;

    // The CPU time of the shard's thread.
    [[nodiscard]] virtual Duration cpu_time(ShardId shard) const = 0;
    // For how long tasks on kEveryShard have paused the shards, or waited for them to pause.
    [[nodiscard]] virtual Duration paused_time() const = 0;

    void collect(MetricSink& sink) const final;
};

}  // namespace sealane::runtime
