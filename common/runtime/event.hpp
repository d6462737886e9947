#pragma once
// Event: many tasks wait for "something changed"; notify_all() wakes them. A condition variable:
// always wait in a loop that re-tests its condition. Any shard may wait and notify.

#include "common/runtime/wait_queue.hpp"

#include <atomic>
#include <functional>
#include <mutex>
#include <vector>

namespace sealane::runtime {

class Event {
 public:
    explicit Event(WaitQueue& queue) : queue_(&queue) {}
    Event(const Event&) = delete;
    Event& operator=(const Event&) = delete;

    // True: notified. False: the deadline passed. Re-test the condition in both cases.
    [[nodiscard]] Task<bool> wait_until(Instant deadline) { return wait_unless(nullptr, deadline); }
    // For a condition that another shard may change at any moment. `has_happened` is tested once
    // the task is listed as a waiter, so no notification is missed. It must be thread-safe.
    [[nodiscard]] Task<bool> wait_unless(std::function<bool()> has_happened, Instant deadline);

    void notify_all() {
        if (has_waiters_) wake_waiters();
    }

 private:
    void add_waiter(WaitQueue::WaitId id);
    void remove_waiter(WaitQueue::WaitId id);
    void wake_waiters();

    WaitQueue* queue_;
    std::atomic<bool> has_waiters_ = false;
    std::mutex mutex_;
    std::vector<WaitQueue::WaitId> waiting_;
};

}  // namespace sealane::runtime
