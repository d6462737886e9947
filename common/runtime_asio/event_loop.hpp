#pragma once
// EventLoop: one of Asio's loops with the WaitQueue of its tasks, and the one timer of that queue.

#include "common/runtime/wait_queue.hpp"

#include <boost/asio/io_context.hpp>
#include <boost/asio/steady_timer.hpp>

#include <memory>

namespace sealane::asio_runtime {

class EventLoop {
 public:
    EventLoop();
    ~EventLoop() { end(); }
    EventLoop(const EventLoop&) = delete;
    EventLoop& operator=(const EventLoop&) = delete;

    [[nodiscard]] boost::asio::io_context& io() { return *io_; }
    [[nodiscard]] runtime::WaitQueue& waits() { return waits_; }
    // Destroys the tasks that wait, then those about to resume, and the loop with them.
    void end();

 private:
    void arm(Instant at);

    std::unique_ptr<boost::asio::io_context> io_;
    std::unique_ptr<boost::asio::steady_timer> timer_;
    Instant armed_at_ = Instant::never();
    runtime::WaitQueue waits_;
};

}  // namespace sealane::asio_runtime
