#include "common/runtime_asio/blocking_pool.hpp"

namespace sealane::asio_runtime {

BlockingPool::BlockingPool(runtime::WaitQueue& waits, std::size_t threads) : waits_(waits) {
    threads_.reserve(threads);
    try {
        for (std::size_t i = 0; i < threads; ++i) threads_.emplace_back([this] { serve(); });
    } catch (...) {
        stop();  // destroying a running thread would end the process
        throw;
    }
}

BlockingPool::~BlockingPool() {
    stop();
}

void BlockingPool::stop() {
    {
        const std::lock_guard guard(mutex_);
        stopping_ = true;
        queue_.clear();
    }
    changed_.notify_all();
    for (std::thread& thread : threads_) thread.join();
    threads_.clear();
}

runtime::Task<void> BlockingPool::run_erased(std::function<void()> work) {
    auto ticket = std::make_shared<Ticket>();
    {
        const std::lock_guard guard(mutex_);
        queue_.push_back({std::move(work), ticket, runtime::this_shard()});
    }
    changed_.notify_one();
    while (!ticket->done)
        (void)co_await waits_.wait(Instant::never(), [&ticket](auto id) { ticket->waiter = id; });
}

void BlockingPool::serve() {
    for (;;) {
        Item item;
        {
            std::unique_lock lock(mutex_);
            changed_.wait(lock, [this] { return stopping_ || !queue_.empty(); });
            if (stopping_) return;
            item = std::move(queue_.front());
            queue_.pop_front();
        }
        item.work();
        item.work = nullptr;  // what it captured dies here, not on the shard
        waits_.post(item.shard, [this, ticket = std::move(item.ticket)] {
            ticket->done = true;
            if (waits_.shard_count() == 1) {
                waits_.resume(ticket->waiter);
            } else {
                waits_.signal(ticket->waiter);  // it runs in the turn that delivers this message
            }
        });
    }
}

}  // namespace sealane::asio_runtime
