#include "common/runtime/event.hpp"

namespace sealane::runtime {

Task<bool> Event::wait_unless(std::function<bool()> has_happened, Instant deadline) {
    WaitQueue::WaitId mine = 0;
    const auto announce = [&](WaitQueue::WaitId id) {
        mine = id;
        add_waiter(id);
        if (!has_happened || !has_happened()) return;
        remove_waiter(id);
        queue_->signal(id);
    };
    const auto outcome = co_await queue_->wait(deadline, std::cref(announce));
    if (outcome == WaitQueue::Outcome::kSignalled) co_return true;
    remove_waiter(mine);
    co_return false;
}

void Event::add_waiter(WaitQueue::WaitId id) {
    const std::lock_guard guard(mutex_);
    waiting_.push_back(id);
    has_waiters_ = true;
}

void Event::remove_waiter(WaitQueue::WaitId id) {
    const std::lock_guard guard(mutex_);
    std::erase(waiting_, id);
}

// A waiter of another shard may resume, and destroy this event, as soon as it is signalled.
void Event::wake_waiters() {
    WaitQueue* const queue = queue_;
    std::vector<WaitQueue::WaitId> woken;
    {
        const std::lock_guard guard(mutex_);
        has_waiters_.store(false, std::memory_order_relaxed);
        woken.swap(waiting_);
    }
    for (const auto id : woken) queue->signal(id);
}

}  // namespace sealane::runtime
