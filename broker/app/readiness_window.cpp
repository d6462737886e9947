#include "broker/app/readiness_window.hpp"

#include <algorithm>

namespace sealane::broker {

void ReadinessWindow::observe(Instant now, Addresses addresses) {
    if (addresses == Addresses::kReachable) *this = {};
    if (addresses != Addresses::kUnreachable || !is_open(now)) {
        opened_.reset();
        return;
    }
    if (!opened_) opened_ = now;
    if (now - *opened_ < window_) return;
    closed_until_ = now + window_ * kPauseInWindows;
    window_ = std::min(window_ * 2, kLongestWindow);
}

}  // namespace sealane::broker
