#pragma once
// ThreadShards: runtime::Shards with a thread and an event loop for each shard. All threads begin
// with the process, so that a lack of threads or descriptors shows then and not under load.
//
// A shard's thread watches its sockets and timers. Waking a thread costs more than most messages
// do, so the sender's thread runs an idle shard itself until its time slice ends, and only then
// wakes the shard's own. One thread at a time runs a shard.

#include "common/runtime/shards.hpp"

#include <boost/asio/io_context.hpp>

#include <atomic>
#include <memory>
#include <pthread.h>
#include <vector>

namespace sealane::asio_runtime {

// The declared CPUs, or else those that the affinity and the quota allow, up to 32.
[[nodiscard]] runtime::ShardId usable_cpus();

// kOwnThread is for tests and measurements: it makes a light load as parallel as a heavy one.
enum class ShardThreads : std::uint8_t { kAnyThread, kOwnThread };

class ThreadShards final : public runtime::Shards {
 public:
    using ShardId = runtime::ShardId;

    // A `count` of 0 means usable_cpus().
    ThreadShards(ShardId count, ShardThreads threads);
    ~ThreadShards() override;
    ThreadShards(const ThreadShards&) = delete;
    ThreadShards& operator=(const ThreadShards&) = delete;

    // Lends the calling thread to the first shard and to kEveryShard, until leave(). Outside of
    // this call no shard runs, because its tasks may refer to variables that are gone.
    void run();
    void leave();
    // The event loop of the calling thread.
    [[nodiscard]] runtime::Executor executor();
    void stop_threads();
    // Destroys the remaining tasks and messages without running them.
    void drop_tasks();

    [[nodiscard]] ShardId count() const override { return count_; }
    [[nodiscard]] runtime::WaitQueue& waits(ShardId shard) override;
    void send(ShardId to, runtime::WaitQueue::Message message) override;
    void ask_for_turn(ShardId shard) override;
    [[nodiscard]] bool is_turn_over() const override;
    [[nodiscard]] Duration cpu_time(ShardId shard) const override;
    [[nodiscard]] Duration paused_time() const override { return paused_; }

 private:
    struct Worker;
    struct Shard;

    [[nodiscard]] Shard& at(ShardId shard);
    // Null on a thread of a pool, or of another World.
    [[nodiscard]] Worker* this_worker() const;
    [[nodiscard]] bool may_run(const Worker& worker, const Shard& shard) const;
    // Waits for the turns that are under way.
    void set_halted(bool is_halted);
    void serve(Worker& worker);
    void wake(Shard& shard);
    void run_slice(Worker& worker, Shard& first);
    void run_turn(Shard& shard);

    static thread_local Worker* current_worker;

    ShardId count_;
    ShardThreads threads_;
    std::vector<std::unique_ptr<Worker>> workers_;
    std::vector<std::unique_ptr<Shard>> shards_;  // the last one is kEveryShard
    std::atomic<bool> is_halted_ = true;
    std::atomic<bool> is_dropping_ = false;
    Duration paused_{};
    // Shards hold it as readers for a turn, and kEveryShard as the writer, which must not starve.
    alignas(64) pthread_rwlock_t gate_ = PTHREAD_RWLOCK_WRITER_NONRECURSIVE_INITIALIZER_NP;
};

}  // namespace sealane::asio_runtime
