#pragma once
// ByteBudget: how many bytes of requests the whole broker holds at once. Who cannot get its share
// waits, which stops its reading and so its peer.

#include "common/runtime/event.hpp"
#include "common/runtime/world.hpp"

#include <atomic>
#include <cstdint>

namespace sealane::broker {

class ByteBudget {
 public:
    ByteBudget(runtime::World& world, std::int64_t limit) : limit_(limit), freed_(world.waits()) {}

    // False: the deadline passed first. A share larger than the limit is granted when nothing else
    // is held, so that one large request always gets through.
    [[nodiscard]] runtime::Task<bool> acquire(std::size_t bytes, Instant deadline) {
        const auto share = static_cast<std::int64_t>(bytes);
        const auto fits = [this, share](std::int64_t used) {
            return used == 0 || used + share <= limit_;
        };
        for (;;) {
            for (std::int64_t used = used_; fits(used);)
                if (used_.compare_exchange_weak(used, used + share)) co_return true;
            if (!co_await freed_.wait_unless([&] { return fits(used_); }, deadline))
                co_return false;
        }
    }
    void release(std::size_t bytes) {
        const std::int64_t left = used_ -= static_cast<std::int64_t>(bytes);
        SEALANE_ASSERT(left >= 0);
        freed_.notify_all();
    }
    [[nodiscard]] std::int64_t used() const { return used_; }
    [[nodiscard]] std::int64_t limit() const { return limit_; }

 private:
    std::int64_t limit_;
    std::atomic<std::int64_t> used_ = 0;
    runtime::Event freed_;
};

}  // namespace sealane::broker
