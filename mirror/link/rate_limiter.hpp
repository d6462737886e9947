#pragma once
// RateLimiter: a token bucket that may go into debt. Anything may be sent while there is no debt,
// so a batch larger than a second's worth passes too, and the following ones wait until it is paid
// for. A core.

#include "common/base/time.hpp"

#include <cstdint>

namespace sealane::mirror {

class RateLimiter {
 public:
    // In bytes per second; 0: no limit. Existing debt is paid at the new rate.
    void set_limit(Instant now, std::int64_t limit);
    [[nodiscard]] std::int64_t limit() const { return limit_; }

    // When data that is waiting may be sent: `now` or later.
    [[nodiscard]] Instant ask(Instant now);
    // Negative bytes correct an earlier call.
    void on_sent(Instant now, std::int64_t bytes);
    // Whether data is waiting for the limit, and the link has run at the limit for at least 1 s.
    [[nodiscard]] bool is_throttled(Instant now) const;

 private:
    void refill(Instant now);

    std::int64_t limit_ = 0;
    double tokens_ = 0;  // in bytes; negative: debt
    Instant refilled_;
    Instant full_at_;        // when the bucket was last full
    Instant delayed_until_;  // data counts as waiting until then
};

}  // namespace sealane::mirror
