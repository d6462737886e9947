#pragma once
// Threads for library calls that block on another host, such as a name server or a KDC. Such a call
// cannot be cancelled, and may hang for half a minute. So unlike a BlockingPool, these threads grow
// in number while calls hang, and the process does not wait for them when it exits.

#include "common/runtime/event.hpp"

#include <functional>
#include <memory>
#include <optional>
#include <thread>

namespace sealane::asio_runtime {

class RemoteCalls {
 public:
    // A call must own everything that it uses. It returns what runs on the caller's shard next.
    using Call = std::function<runtime::WaitQueue::Message()>;

    // One thread is permanent, so a limit on threads only makes calls wait for each other.
    RemoteCalls(runtime::WaitQueue& waits, std::size_t threads_max);
    ~RemoteCalls() { stop(); }
    RemoteCalls(const RemoteCalls&) = delete;
    RemoteCalls& operator=(const RemoteCalls&) = delete;

    void start(Call call);
    // Abandons all calls. No thread touches the World afterwards.
    void stop();

 private:
    struct Shared;
    std::shared_ptr<Shared> shared_;
    std::size_t threads_max_;
    std::thread permanent_;
};

// Where a task waits for a value from another thread. Only the task's shard touches it.
template <class Value>
struct RemoteOutcome {
    explicit RemoteOutcome(runtime::WaitQueue& waits) : arrived(waits) {}
    runtime::Event arrived;
    std::optional<Value> value;
};

// Returns the message that hands the value to its task, if that still exists.
template <class Value>
[[nodiscard]] runtime::WaitQueue::Message delivery(
    std::weak_ptr<RemoteOutcome<Value>> to, Value value
) {
    return [to = std::move(to), value = std::move(value)]() mutable {
        const auto outcome = to.lock();
        if (outcome == nullptr) return;
        outcome->value = std::move(value);
        outcome->arrived.notify_all();
    };
}

}  // namespace sealane::asio_runtime
