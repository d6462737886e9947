#include "common/runtime_asio/remote_calls.hpp"

#include <condition_variable>
#include <deque>
#include <mutex>
#include <system_error>

namespace sealane::asio_runtime {

struct RemoteCalls::Shared {
    explicit Shared(runtime::WaitQueue& of_world) : waits(&of_world) {}

    void serve_until_stopped() {
        std::unique_lock lock(mutex);
        while (waits != nullptr) {
            changed.wait(lock, [this] { return waits == nullptr || !queue.empty(); });
            drain(lock);
        }
    }

    void serve_until_idle() {
        std::unique_lock lock(mutex);
        drain(lock);
        --threads;
    }

    void drain(std::unique_lock<std::mutex>& lock) {
        while (!queue.empty()) {
            auto [shard, call] = std::move(queue.front());
            queue.pop_front();
            ++running;
            lock.unlock();
            runtime::WaitQueue::Message next = std::exchange(call, nullptr)();
            lock.lock();
            --running;
            if (waits != nullptr) waits->post(shard, std::move(next));
        }
    }

    std::mutex mutex;
    std::condition_variable changed;
    runtime::WaitQueue* waits;  // null once stopped
    std::deque<std::pair<runtime::ShardId, Call>> queue;
    std::size_t threads = 1;
    std::size_t running = 0;
};

RemoteCalls::RemoteCalls(runtime::WaitQueue& waits, std::size_t threads_max)
    : shared_(std::make_shared<Shared>(waits)),
      threads_max_(threads_max),
      permanent_(&Shared::serve_until_stopped, shared_) {}

void RemoteCalls::start(Call call) {
    const std::lock_guard guard(shared_->mutex);
    if (shared_->waits == nullptr) return;
    shared_->queue.emplace_back(runtime::this_shard(), std::move(call));
    shared_->changed.notify_one();
    if (shared_->threads >= std::min(threads_max_, shared_->running + shared_->queue.size()))
        return;
    try {
        std::thread(&Shared::serve_until_idle, shared_).detach();
    } catch (const std::system_error&) {
        return;  // the call waits for one of the present threads
    }
    ++shared_->threads;
}

void RemoteCalls::stop() {
    std::unique_lock lock(shared_->mutex);
    if (std::exchange(shared_->waits, nullptr) == nullptr) return;
    shared_->queue.clear();
    shared_->changed.notify_one();
    if (shared_->running > 0) return permanent_.detach();
    lock.unlock();
    permanent_.join();
}

}  // namespace sealane::asio_runtime
