#include "mirror/link/rate_limiter.hpp"

#include <algorithm>

namespace sealane::mirror {
namespace {

using FractionalSeconds = std::chrono::duration<double>;

constexpr double kBurstSeconds = 0.25;
constexpr Duration kThrottledAfter = std::chrono::seconds(1);
// Bridges the gaps between fetches, so that the status does not flicker.
constexpr Duration kThrottledHold = std::chrono::seconds(2);

}  // namespace

void RateLimiter::refill(Instant now) {
    const auto rate = static_cast<double>(limit_);
    tokens_ += rate * FractionalSeconds(now - refilled_).count();
    refilled_ = now;
    if (limit_ > 0 && tokens_ < rate * kBurstSeconds) return;
    tokens_ = rate * kBurstSeconds;
    full_at_ = now;
}

void RateLimiter::set_limit(Instant now, std::int64_t limit) {
    refill(now);
    limit_ = limit;
    delayed_until_ = std::min(delayed_until_, now + kThrottledHold);
}

Instant RateLimiter::ask(Instant now) {
    refill(now);
    if (tokens_ > -1) return now;
    const FractionalSeconds debt(-tokens_ / static_cast<double>(limit_));
    const Instant due = now + std::chrono::ceil<Duration>(debt);
    delayed_until_ = due + kThrottledHold;
    return due;
}

void RateLimiter::on_sent(Instant now, std::int64_t bytes) {
    refill(now);
    if (limit_ > 0) tokens_ -= static_cast<double>(bytes);
}

bool RateLimiter::is_throttled(Instant now) const {
    return limit_ > 0 && now < delayed_until_ && now - full_at_ >= kThrottledAfter;
}

}  // namespace sealane::mirror
