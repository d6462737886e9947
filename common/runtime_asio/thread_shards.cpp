#include "common/runtime_asio/thread_shards.hpp"

#include "common/base/assert.hpp"
#include "common/runtime_asio/cgroup_limits.hpp"
#include "common/runtime_asio/steady_clock.hpp"

#include <boost/asio/executor_work_guard.hpp>
#include <boost/asio/post.hpp>
#include <boost/asio/steady_timer.hpp>

#include <algorithm>
#include <mutex>
#include <sched.h>
#include <thread>

namespace sealane::asio_runtime {
namespace {

// Each shard adds a connection to every other broker.
constexpr int kMostByDefault = 32;
// A turn ends with the first task that outlasts it, so it also bounds the wait for a pause.
constexpr Duration kTimeSlice = std::chrono::microseconds(250);

}  // namespace

runtime::ShardId usable_cpus() {
    if (const std::uint32_t declared = declared_cpus().value_or(0); declared != 0)
        return std::min<std::uint32_t>(declared, kMostByDefault);
    cpu_set_t allowed;
    // It fails where the kernel counts more processors than the set holds.
    const bool known = ::sched_getaffinity(0, sizeof allowed, &allowed) == 0;
    const auto usable = static_cast<std::uint64_t>(
        std::min(known ? CPU_COUNT(&allowed) : kMostByDefault, kMostByDefault)
    );
    // More busy threads than the quota allows would all be throttled together.
    const std::uint64_t quota = cgroup_cpu_limit();
    return static_cast<runtime::ShardId>(quota == 0 ? usable : std::min(usable, quota));
}

struct alignas(64) ThreadShards::Worker {
    struct Loop : boost::asio::io_context {
        Loop() : io_context(1) {}
        using io_context::shutdown;
    };

    explicit Worker(const ThreadShards& of) : owner(of) {}

    const ThreadShards& owner;
    Loop loop;
    std::thread thread;
    clockid_t clock{};
    std::vector<Shard*> due;  // in this slice; empty between slices
    Instant slice_end;
};

struct alignas(64) ThreadShards::Shard {
    Shard(ShardId number, Worker& on)
        : id(number),
          worker(on),
          timer(on.loop),
          waits(on.loop.get_executor(), [this](Instant at) { arm(at); }) {}

    // The timer is moved only to come earlier: when it comes too early, expire() says when to come
    // again, so waits that end in time cost no timer operation.
    void arm(Instant at) {
        if (armed_at <= at) return;
        armed_at = at;
        timer.expires_at(std::chrono::steady_clock::time_point(Duration(at.ns)));
        timer.async_wait([this](const boost::system::error_code& error) {
            if (error) return;  // moved to an earlier instant
            if (waits.shard_count() == 1) {
                expire();
            } else {
                waits.post(id, [this] { expire(); });
            }
        });
    }

    void expire() {
        armed_at = Instant::never();
        waits.expire(steady_now());
    }

    // Returns false if there is nothing to do, or another thread is doing it.
    [[nodiscard]] bool begin_turn() {
        const std::lock_guard guard(mutex);
        if (is_running || (inbox.empty() && !has_ready_tasks)) return false;
        is_running = true;
        taken.swap(inbox);
        return true;
    }

    // Returns whether it needs another turn.
    [[nodiscard]] bool end_turn() {
        const std::lock_guard guard(mutex);
        is_running = false;
        // A halted shard keeps its messages.
        inbox.insert(
            inbox.begin(), std::move_iterator(taken.begin()), std::move_iterator(taken.end())
        );
        taken.clear();
        return !inbox.empty() || has_ready_tasks;
    }

    ShardId id;
    Worker& worker;
    // These belong to the thread that runs the shard.
    boost::asio::steady_timer timer;
    Instant armed_at = Instant::never();
    runtime::WaitQueue waits;
    std::vector<runtime::WaitQueue::Message> taken;
    bool has_ready_tasks = false;

    std::mutex mutex;  // for the next two
    std::vector<runtime::WaitQueue::Message> inbox;
    bool is_running = false;
    std::atomic<bool> is_woken = false;
};

thread_local ThreadShards::Worker* ThreadShards::current_worker = nullptr;

ThreadShards::ThreadShards(ShardId count, ShardThreads threads)
    : count_(count == 0 ? usable_cpus() : count), threads_(threads) {
    for (ShardId id = 0; id < count_; ++id) {
        workers_.push_back(std::make_unique<Worker>(*this));
        if (count_ > 1) shards_.push_back(std::make_unique<Shard>(id, *workers_.back()));
    }
    shards_.push_back(std::make_unique<Shard>(runtime::kEveryShard, *workers_.front()));
    if (count_ == 1) return;
    for (const auto& shard : shards_) shard->waits.join(*this, shard->id);
    try {
        for (ShardId id = 1; id < count_; ++id) {
            Worker& worker = *workers_[id];
            worker.thread = std::thread([this, &worker] { serve(worker); });
            const pthread_t thread = worker.thread.native_handle();
            (void)::pthread_setname_np(thread, ("shard-" + std::to_string(id)).c_str());
            SEALANE_ASSERT(::pthread_getcpuclockid(thread, &worker.clock) == 0);
        }
    } catch (...) {
        stop_threads();  // destroying a running thread would end the process
        throw;
    }
}

ThreadShards::~ThreadShards() {
    drop_tasks();
}

void ThreadShards::run() {
    Worker& first = *workers_.front();
    SEALANE_ASSERT(::pthread_getcpuclockid(::pthread_self(), &first.clock) == 0);
    first.loop.restart();
    set_halted(false);
    for (const auto& shard : shards_) wake(*shard);
    serve(first);
    set_halted(true);
}

void ThreadShards::set_halted(bool is_halted) {
    SEALANE_ASSERT(::pthread_rwlock_wrlock(&gate_) == 0);
    is_halted_ = is_halted;
    SEALANE_ASSERT(::pthread_rwlock_unlock(&gate_) == 0);
}

void ThreadShards::leave() {
    is_halted_ = true;
    workers_.front()->loop.stop();
}

void ThreadShards::serve(Worker& worker) {
    Worker* const outer = std::exchange(current_worker, &worker);
    const auto stays = boost::asio::make_work_guard(worker.loop.get_executor());
    worker.loop.run();
    current_worker = outer;
}

void ThreadShards::stop_threads() {
    for (const auto& worker : workers_) {
        if (!worker->thread.joinable()) continue;
        worker->loop.stop();
        worker->thread.join();
    }
}

void ThreadShards::drop_tasks() {
    stop_threads();
    is_dropping_ = true;
    for (const auto& shard : shards_) {
        {
            const std::lock_guard guard(shard->mutex);  // an HTTP client's thread may still send
            shard->taken.swap(shard->inbox);
        }
        shard->taken.clear();
        shard->waits.drop_all();
    }
    // The tasks that one loop destroys close sockets of the others, which leaves handlers there.
    for (int pass = 0; pass < 2; ++pass)
        for (const auto& worker : workers_) worker->loop.shutdown();
}

ThreadShards::Shard& ThreadShards::at(ShardId shard) {
    return shard == runtime::kEveryShard ? *shards_.back() : *shards_[shard];
}

ThreadShards::Worker* ThreadShards::this_worker() const {
    return current_worker != nullptr && &current_worker->owner == this ? current_worker : nullptr;
}

runtime::Executor ThreadShards::executor() {
    Worker* const worker = this_worker();
    return (worker != nullptr ? *worker : *workers_.front()).loop.get_executor();
}

runtime::WaitQueue& ThreadShards::waits(ShardId shard) {
    return at(shard).waits;
}

// The main task runs on kEveryShard, and must end on the thread that called run().
bool ThreadShards::may_run(const Worker& worker, const Shard& shard) const {
    return &shard.worker == &worker ||
           (threads_ == ShardThreads::kAnyThread && shard.id != runtime::kEveryShard);
}

void ThreadShards::send(ShardId to, runtime::WaitQueue::Message message) {
    Shard& shard = at(to);
    Worker* const worker = this_worker();
    const bool is_in_slice = worker != nullptr && !worker->due.empty();
    {
        const std::lock_guard guard(shard.mutex);
        if (is_dropping_) return;
        shard.inbox.push_back(std::move(message));
        // The sender of the first message sees to it that the shard runs.
        if (shard.is_running || (is_in_slice && shard.inbox.size() > 1)) return;
        // The lock keeps drop_tasks() from shutting the loop down meanwhile.
        if (worker == nullptr) return wake(shard);
    }
    if (!may_run(*worker, shard)) {
        wake(shard);
    } else if (is_in_slice) {
        worker->due.push_back(&shard);
    } else {
        run_slice(*worker, shard);
    }
}

void ThreadShards::ask_for_turn(ShardId shard) {
    at(shard).has_ready_tasks = true;
    const Worker* const worker = this_worker();
    if (!is_dropping_ && (worker == nullptr || worker->due.empty())) wake(at(shard));
}

bool ThreadShards::is_turn_over() const {
    return steady_now() >= current_worker->slice_end;
}

void ThreadShards::wake(Shard& shard) {
    if (shard.is_woken.exchange(true)) return;
    boost::asio::post(shard.worker.loop.get_executor(), [this, &shard] {
        shard.is_woken = false;
        run_slice(shard.worker, shard);
    });
}

void ThreadShards::run_slice(Worker& worker, Shard& first) {
    worker.slice_end = steady_now() + kTimeSlice;
    worker.due.push_back(&first);
    // The list grows as the turns send messages.
    for (std::size_t i = 0; i < worker.due.size(); ++i) {
        Shard& shard = *worker.due[i];
        if (i == 0 || !is_turn_over()) {
            run_turn(shard);
        } else {
            wake(shard);
        }
    }
    worker.due.clear();
}

void ThreadShards::run_turn(Shard& shard) {
    if (!shard.begin_turn()) return;
    const bool pauses = shard.id == runtime::kEveryShard;
    const Instant began = pauses ? steady_now() : Instant{};
    if (pauses || ::pthread_rwlock_tryrdlock(&gate_) != 0) {
        SEALANE_ASSERT((pauses ? ::pthread_rwlock_wrlock : ::pthread_rwlock_rdlock)(&gate_) == 0);
        // The wait must not use up the slice, or each turn would run only one task.
        if (current_worker->due.size() == 1) current_worker->slice_end = steady_now() + kTimeSlice;
    }
    if (!is_halted_) {
        const runtime::ShardScope scope(shard.id);
        for (runtime::WaitQueue::Message& message : shard.taken) message();
        shard.taken.clear();
        if (std::exchange(shard.has_ready_tasks, false)) shard.waits.take_turn();
    }
    if (pauses) paused_ += steady_now() - began;
    SEALANE_ASSERT(::pthread_rwlock_unlock(&gate_) == 0);
    if (shard.end_turn() && !is_halted_) wake(shard);
}

Duration ThreadShards::cpu_time(ShardId shard) const {
    timespec time{};
    (void)::clock_gettime(workers_[shard]->clock, &time);
    return std::chrono::seconds(time.tv_sec) + std::chrono::nanoseconds(time.tv_nsec);
}

}  // namespace sealane::asio_runtime
