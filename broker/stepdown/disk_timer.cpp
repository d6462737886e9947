#include "broker/stepdown/disk_timer.hpp"

#include "common/base/assert.hpp"

#include <algorithm>

namespace sealane::broker {

DiskTimer::Ticket DiskTimer::begin(Instant now) {
    if (pending_.empty()) oldest_since_ = now;
    pending_.push_back({next_ticket_, now});
    return next_ticket_++;
}

void DiskTimer::end(Instant now, Ticket ticket) {
    const auto found = std::ranges::lower_bound(pending_, ticket, {}, &Operation::ticket);
    SEALANE_ASSERT(found != pending_.end() && found->ticket == ticket);
    if (const std::int64_t window = now.ns / kWindow.count(); window != window_) {
        highest_before_ = window == window_ + 1 ? highest_ : Duration{};
        highest_ = {};
        window_ = window;
    }
    highest_ = std::max(highest_, now - found->began);
    if (now - found->began > kSlow) slow_at_ = now;
    if (found == pending_.begin()) oldest_since_ = now;
    pending_.erase(found);
}

Duration DiskTimer::wait(Instant now) const {
    return pending_.empty() ? Duration{} : now - oldest_since_;
}

Duration DiskTimer::latency(Instant now) const {
    const std::int64_t age = now.ns / kWindow.count() - window_;
    return std::max({
        pending_.empty() ? Duration{} : now - pending_.front().began,
        age <= 1 ? highest_ : Duration{},
        age == 0 ? highest_before_ : Duration{},
    });
}

bool DiskTimer::was_slow_within(Instant now, Duration time) const {
    return (slow_at_ && now - *slow_at_ < time) ||
           (!pending_.empty() && now - pending_.front().began > kSlow);
}

}  // namespace sealane::broker
