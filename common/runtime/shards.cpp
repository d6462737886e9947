#include "common/runtime/shards.hpp"

#include <boost/asio/co_spawn.hpp>

namespace sealane::runtime {
namespace {

constexpr Duration kBetweenLooks = 25ms;
// A write of many megabytes outlasts that time. Where few streams were seen, others may be in one.
constexpr std::size_t kFewStreams = 8;
constexpr Duration kBetweenLooksAtFew = 150ms;
// A system call costs as much as so many bytes.
constexpr std::size_t kCallWeight = 16U << 10U;
// Less is done sooner than handed over.
constexpr std::size_t kLeastPiece = 32U << 10U;
constexpr std::size_t kMostIdleTasks = 256;

}  // namespace

Shards::Shards(World& world, Loops& loops, std::optional<Rng> restless)
    : world_(world),
      loops_(loops),
      crews_(loops.count()),
      restless_(restless),
      spent_(loops.count()) {}

ShardId Shards::helper_for(std::size_t bytes) {
    if (restless_) return static_cast<ShardId>(restless_->below(loops_.count()));
    if (bytes < kLeastPiece) return kOwnerShard;
    return takes_all_ ? *takes_all_ : plan_.next_helper();
}

Task<void> Shards::run(ShardId on, std::function<void()> work) {
    if (on == kOwnerShard) co_return work();
    WaitQueue::WaitId waiter = 0;
    const auto there = [&] {
        work();
        wake(on, waiter);
    };
    (void)co_await world_.waits().wait(Instant::never(), [&](WaitQueue::WaitId id) {
        waiter = id;
        loops_.send(kOwnerShard, on, std::cref(there));
    });
}

Task<void> Shards::run_task(ShardId on, std::function<Task<void>()> work) {
    Job job{std::move(work), on};
    (void)co_await world_.waits().wait(Instant::never(), [this, &job](WaitQueue::WaitId id) {
        job.waiter = id;
        loops_.send(kOwnerShard, job.on, [this, &job] { begin(&job); });
    });
}

void Shards::begin(const Job* job) {
    Crew& crew = crews_[job->on];
    WaitQueue& waits = loops_.waits(job->on);
    if (crew.idle.empty()) {
        boost::asio::co_spawn(waits.executor(), work_on(job), [](const std::exception_ptr& thrown) {
            SEALANE_ASSERT(thrown == nullptr);
        });
        return;
    }
    const WaitQueue::WaitId task = crew.idle.back();
    crew.idle.pop_back();
    crew.next = job;
    waits.resume(task);
}

Task<void> Shards::work_on(const Job* job) {
    const ShardId here = job->on;
    for (Crew& crew = crews_[here];; job = crew.next) {
        co_await job->work();
        wake(here, job->waiter);
        if (crew.idle.size() == kMostIdleTasks) co_return;
        (void)co_await loops_.waits(here).wait(Instant::never(), [&crew](WaitQueue::WaitId id) {
            crew.idle.push_back(id);
        });
    }
}

void Shards::wake(ShardId from, WaitQueue::WaitId waiter) {
    loops_.send(from, kOwnerShard, [this, waiter] { world_.waits().resume(waiter); });
}

void Shards::note(Seat& seat, std::size_t bytes) {
    if (restless_) {
        if (restless_->below(8) == 0) seat.load.shard = helper_for(bytes);
        return;
    }
    if (takes_all_) {
        seat.load.shard = *takes_all_;
        return;
    }
    if (seat.load.weight == 0) {
        seat.index = used_.size();
        used_.push_back(&seat);
    }
    seat.load.weight += kCallWeight + bytes;
    // No timer: a process without work does not wake up for this.
    const Instant now = world_.now();
    if (now - looked_ >= (used_.size() < kFewStreams ? kBetweenLooksAtFew : kBetweenLooks))
        look(now);
}

void Shards::forget(const Seat& seat) {
    if (seat.load.weight == 0) return;
    used_[seat.index] = used_.back();
    used_[seat.index]->index = seat.index;
    used_.pop_back();
}

void Shards::look(Instant now) {
    const std::chrono::duration<double> passed = now - std::exchange(looked_, now);
    std::vector<double> busy(spent_.size());
    for (ShardId shard = 0; shard < busy.size(); ++shard) {
        const Duration spent = loops_.spent(shard);
        busy[shard] = (spent - std::exchange(spent_[shard], spent)) / passed;
    }
    std::vector<StreamLoad> loads(used_.size());
    for (const Seat* const seat : used_) loads[seat->index] = seat->load;
    plan_.look(busy, loads);
    for (Seat* const seat : used_) seat->load = {.shard = loads[seat->index].shard};
    used_.clear();
}

void Shards::collect(MetricSink& sink) const {
    sink.gauge("sealane_shards_in_use", "Event loops that share the work now.", in_use());
    for (ShardId shard = 0; shard < loops_.count(); ++shard) {
        sink.counter(
            "sealane_shard_cpu_seconds_total",
            "Processor time of each event loop. When shard 0 is full, more processors do not help.",
            std::chrono::duration<double>(loops_.spent(shard)).count(),
            {{"shard", std::to_string(shard)}}
        );
    }
}

}  // namespace sealane::runtime
