#include "common/runtime_asio/descriptor.hpp"

#include <unistd.h>

namespace sealane::asio_runtime {

Descriptor::Descriptor(runtime::WaitQueue& waits, int fd)
    : waits_(waits), descriptor_(waits.executor()) {
    boost::system::error_code refused;
    if (fd >= 0) descriptor_.assign(fd, refused);
    if (refused) ::close(fd);
}

// Releasing the socket aborts the reactor's handlers, so their waiters try again.
void Descriptor::follow_caller() {
    shard_ = runtime::local_shard();
    const int fd = descriptor_.release();
    descriptor_ = boost::asio::posix::stream_descriptor(waits_.executor());
    boost::system::error_code refused;
    descriptor_.assign(fd, refused);
    if (refused) ::close(fd);
}

void Descriptor::arm(Way way, runtime::WaitQueue::WaitId waiter) {
    using Base = boost::asio::posix::stream_descriptor;
    Direction& direction = directions_[static_cast<std::size_t>(way)];
    direction.waiter = waiter;
    if (direction.armed.exchange(true)) return;
    descriptor_.async_wait(
        way == Way::kRead ? Base::wait_read : Base::wait_write,
        [self = shared_from_this(), way](const boost::system::error_code&) {
            Direction& ready = self->directions_[static_cast<std::size_t>(way)];
            ready.armed = false;
            // The waiter may have gone by its deadline: then its id is unknown and this does
            // nothing.
            self->waits_.resume(ready.waiter);
        }
    );
}

runtime::Task<Outcome> Descriptor::wait(Way way, Instant deadline) {
    // A waiter on kEveryShard leaves the socket where it is. Otherwise it and a waiter for the
    // other direction would take it from each other without end.
    if (is_open() && !runtime::holds_shard(shard_)) follow_caller();
    if (!is_open()) co_return Outcome::kStopped;
    const auto self = shared_from_this();
    const Outcome outcome = co_await waits_.wait(deadline, [this, way](auto id) { arm(way, id); });
    co_return self->is_open() ? outcome : Outcome::kStopped;
}

runtime::Task<Outcome> Descriptor::yield() {
    const auto self = shared_from_this();
    co_await waits_.give_way();
    co_return self->is_open() ? Outcome::kSignalled : Outcome::kStopped;
}

void Descriptor::close() {
    if (!is_open()) return;
    abandon();
    for (const Direction& direction : directions_) waits_.stop(direction.waiter);
}

void Descriptor::abandon() {
    boost::system::error_code ignored;
    descriptor_.close(ignored);
}

}  // namespace sealane::asio_runtime
