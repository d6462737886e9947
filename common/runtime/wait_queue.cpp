#include "common/runtime/wait_queue.hpp"

#include "common/runtime/shards.hpp"

#include <boost/asio/async_result.hpp>
#include <boost/asio/post.hpp>
#include <boost/asio/use_awaitable.hpp>

#include <algorithm>

namespace sealane::runtime {

WaitQueue::WaitQueue(Executor executor, std::function<void(Instant)> rearm)
    : executor_(std::move(executor)), rearm_(std::move(rearm)) {}

void WaitQueue::join(Shards& shards, ShardId shard) {
    shards_ = &shards;
    shard_ = shard;
    shard_count_ = shards.count();
}

WaitQueue& WaitQueue::local() {
    return is_on(shard_) ? *this : shards_->waits(this_shard());
}

Task<void> WaitQueue::move_to(ShardId shard) {
    if (is_on(shard)) co_return;
    const auto initiate = [this, shard](auto handler) {
        WaitQueue* const there = &shards_->waits(shard);
        shards_->send(shard, [there, task = Handler(std::move(handler))]() mutable {
            there->make_ready(std::move(task), Outcome::kSignalled);
        });
    };
    (void)co_await boost::asio::async_initiate<decltype(boost::asio::use_awaitable), void(Outcome)>(
        initiate, boost::asio::use_awaitable
    );
}

void WaitQueue::post(ShardId shard, Message message) {
    if (shards_ == nullptr) {
        boost::asio::post(executor_, std::move(message));
    } else {
        shards_->send(shard, std::move(message));
    }
}

Task<WaitQueue::Outcome> WaitQueue::wait(Instant deadline, std::function<void(WaitId)> announce) {
    auto initiate = [this, deadline, announce = std::move(announce)](auto handler) {
        const WaitId id = local().add(deadline, Handler(std::move(handler)));
        if (announce) announce(id);
    };
    return boost::asio::async_initiate<decltype(boost::asio::use_awaitable), void(Outcome)>(
        std::move(initiate), boost::asio::use_awaitable
    );
}

Task<void> WaitQueue::give_way() {
    (void)co_await wait(Instant::never(), [this](WaitId id) {
        local().rounds_left_ = 0;
        signal(id);
    });
}

WaitQueue::WaitId WaitQueue::add(Instant deadline, Handler handler) {
    if (free_.empty()) {
        SEALANE_ASSERT(slots_.size() >> kSlotBits == 0);
        free_.push_back(slots_.size());
        slots_.emplace_back();
    }
    constexpr WaitId kOne = WaitId{1} << (kSlotBits + kShardBits);
    counted_ = std::max(counted_ + kOne, kOne);  // not 0 when it wraps
    const WaitId id = counted_ | (WaitId{shard_} << kSlotBits) | free_.back();
    free_.pop_back();
    Wait& wait = slots_[slot_of(id)];
    wait.id = id;
    wait.handler.swap(handler);  // Boost 1.81 cannot assign one
    wait.due_at = kNoDeadline;
    if (deadline == Instant::never()) return id;
    const bool earliest = deadline < next_deadline();
    due_.emplace_back();
    sift(due_.size() - 1, {deadline, id});
    if (earliest) rearm_(deadline);
    return id;
}

void WaitQueue::sift(std::size_t hole, Due due) {
    const auto fill = [this, &hole](Due with) {
        due_[hole] = with;
        slots_[slot_of(with.second)].due_at = hole;
    };
    for (; hole > 0 && due < due_[(hole - 1) / 2]; hole = (hole - 1) / 2)
        fill(due_[(hole - 1) / 2]);
    for (std::size_t child = hole * 2 + 1; child < due_.size(); child = hole * 2 + 1) {
        if (child + 1 < due_.size() && due_[child + 1] < due_[child]) ++child;
        if (due < due_[child]) break;
        fill(due_[child]);
        hole = child;
    }
    fill(due);
}

WaitQueue::Handler WaitQueue::take(WaitId id) {
    const std::size_t slot = slot_of(id);
    if (id == 0 || slot >= slots_.size() || slots_[slot].id != id) return {};
    Wait& wait = slots_[slot];
    wait.id = 0;
    free_.push_back(slot);
    if (wait.due_at != kNoDeadline) {
        const Due last = due_.back();
        due_.pop_back();
        if (last.second != id) sift(wait.due_at, last);
    }
    return std::move(wait.handler);
}

bool WaitQueue::finish(WaitId id, Outcome outcome) {
    if (is_on(shard_of(id))) return local().finish_here(id, outcome);
    send_outcome(id, outcome);
    return id != 0;
}

void WaitQueue::send_outcome(WaitId id, Outcome outcome) {
    if (id == 0) return;
    WaitQueue* const there = &shards_->waits(shard_of(id));
    shards_->send(shard_of(id), [there, id, outcome] { there->finish_here(id, outcome); });
}

bool WaitQueue::finish_here(WaitId id, Outcome outcome) {
    Handler handler = take(id);
    if (!handler) return false;
    make_ready(std::move(handler), outcome);
    return true;
}

void WaitQueue::make_ready(Handler handler, Outcome outcome) {
    ready_.push_back({std::move(handler), outcome});
    ask_for_turn();
}

void WaitQueue::ask_for_turn() {
    if (std::exchange(has_turn_, true)) return;
    if (shards_ != nullptr) {
        shards_->ask_for_turn(shard_);
        return;
    }
    boost::asio::post(executor_, [self = std::weak_ptr(self_)] {
        if (const auto queue = self.lock()) (*queue)->take_turn();
    });
}

// Those who are ready, then those whom they woke, for a few rounds: between two turns Asio asks
// the kernel for events, which costs more than most tasks do.
void WaitQueue::take_turn() {
    constexpr unsigned kRoundsInATurn = 4;
    const ShardScope scope(shard_);
    for (rounds_left_ = kRoundsInATurn; rounds_left_ > 0;) {
        --rounds_left_;
        // A task may drop the others.
        for (std::size_t left = ready_.size(); left > 0 && !ready_.empty(); --left) {
            Ready next = std::move(ready_.front());
            ready_.pop_front();
            std::move(next.handler)(next.outcome);
            if (shards_ != nullptr && shards_->is_turn_over()) {
                rounds_left_ = 0;
                break;
            }
        }
    }
    has_turn_ = false;
    if (!ready_.empty()) ask_for_turn();
}

void WaitQueue::resume(WaitId id) {
    if (shards_ != nullptr) {
        send_outcome(id, Outcome::kSignalled);
    } else if (Handler handler = take(id)) {
        std::move(handler)(Outcome::kSignalled);
    }
}

void WaitQueue::expire(Instant now) {
    while (!due_.empty() && due_.front().first <= now)
        finish_here(due_.front().second, Outcome::kExpired);
    if (!due_.empty()) rearm_(next_deadline());
}

Instant WaitQueue::next_deadline() const {
    return due_.empty() ? Instant::never() : due_.front().first;
}

void WaitQueue::drop_all() {
    // Destroying a frame may signal other waits; keep going until nothing is left.
    while (size() != 0) {
        std::vector<WaitId> oldest_first(slots_.size());
        std::ranges::transform(slots_, oldest_first.begin(), &Wait::id);
        std::ranges::sort(oldest_first);
        for (const WaitId id : oldest_first) (void)take(id);
        while (!ready_.empty()) {
            Ready next = std::move(ready_.front());
            ready_.pop_front();
        }
    }
}

}  // namespace sealane::runtime
