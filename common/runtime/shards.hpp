#pragma once
// Shards: how a program comes to use more than one processor. Its tasks and all its state stay on
// one event loop, the owner. When that one fills up, helpers read, write and encrypt its streams
// (RoamingStream) and do large pieces of work, while the task that asked waits.
//
// Everything here is called on the owner.

#include "common/runtime/loops.hpp"
#include "common/runtime/metrics.hpp"
#include "common/runtime/world.hpp"

#include <optional>
#include <vector>

namespace sealane::runtime {

class Shards final : public MetricSource {
 public:
    // What is known of one stream.
    struct Seat {
        StreamLoad load;        // where it should be; no weight: unused since the last look
        std::size_t index = 0;  // among the used ones
    };

    // With `restless` work goes to and fro by chance, whatever the load: for tests.
    Shards(World& world, Loops& loops, std::optional<Rng> restless);
    // The last shard gets all that can leave the owner, whatever the load: for measuring what
    // stays.
    void hand_over_all() { takes_all_ = loops_.count() - 1; }

    [[nodiscard]] ShardId in_use() const { return restless_ ? loops_.count() : plan_.in_use(); }
    // Who had best do work that takes as long as copying so many bytes; mostly the owner.
    [[nodiscard]] ShardId helper_for(std::size_t bytes);
    // Runs `work` there. It may touch the waiting task's own variables, and nothing that other
    // tasks change; not the World.
    [[nodiscard]] Task<void> run(ShardId on, std::function<void()> work);
    // The same on a helper, for work that waits for a stream which is there.
    [[nodiscard]] Task<void> run_task(ShardId on, std::function<Task<void>()> work);

    // A read or write has ended. The seat stays where it is until forget().
    void note(Seat& seat, std::size_t bytes);
    void forget(const Seat& seat);
    [[nodiscard]] Loops& loops() { return loops_; }

    void collect(MetricSink& sink) const override;

 private:
    struct Job {
        std::function<Task<void>()> work;
        ShardId on = kOwnerShard;
        WaitQueue::WaitId waiter = 0;
    };
    // The tasks that do a helper's jobs, kept because starting one costs as much as a small read.
    // Touched by that helper alone, so each has a cache line of its own.
    struct alignas(64) Crew {
        std::vector<WaitQueue::WaitId> idle;
        const Job* next = nullptr;  // for the one that is woken
    };
    void look(Instant now);
    // These three run on helpers.
    void begin(const Job* job);
    [[nodiscard]] Task<void> work_on(const Job* job);
    void wake(ShardId from, WaitQueue::WaitId waiter);

    World& world_;
    Loops& loops_;
    std::vector<Crew> crews_;
    std::optional<Rng> restless_;
    std::optional<ShardId> takes_all_;
    ShardPlan plan_;
    Instant looked_;
    std::vector<Duration> spent_;  // then
    std::vector<Seat*> used_;      // since then
};

}  // namespace sealane::runtime
