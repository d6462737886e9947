#include "common/runtime_asio/event_loop.hpp"

#include "common/runtime_asio/steady_clock.hpp"

namespace sealane::asio_runtime {

EventLoop::EventLoop()
    : io_(std::make_unique<boost::asio::io_context>(1)),
      timer_(std::make_unique<boost::asio::steady_timer>(*io_)),
      waits_(io_->get_executor(), [this](Instant at) { arm(at); }) {}

void EventLoop::end() {
    waits_.drop_all();
    timer_.reset();
    io_.reset();
}

// The timer is moved only to come earlier: when it comes too early, expire() says when to come
// again, so waits that end in time cost no timer operation.
void EventLoop::arm(Instant at) {
    if (armed_at_ <= at) return;
    armed_at_ = at;
    timer_->expires_at(std::chrono::steady_clock::time_point(Duration(at.ns)));
    timer_->async_wait([this](const boost::system::error_code& error) {
        if (error) return;  // moved to an earlier instant
        armed_at_ = Instant::never();
        waits_.expire(steady_now());
    });
}

}  // namespace sealane::asio_runtime
