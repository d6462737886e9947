#include "broker/stepdown/hysteresis.hpp"

#include <algorithm>
#include <utility>

namespace sealane::broker {

bool Hysteresis::observe(Instant now, bool is_faulty) {
    const Duration gap = now - std::exchange(observed_at_, now);
    if (is_faulty == is_set_) {
        differs_since_.reset();
        return is_set_;
    }
    if (!differs_since_ || gap > kLongestGap) differs_since_ = now;
    const Duration lasted = now - *differs_since_;
    if (is_faulty && lasted >= delay_) set(now);
    if (!is_faulty && lasted >= recovery_ * factor_) clear(now);
    return is_set_;
}

void Hysteresis::set(Instant now) {
    if (std::exchange(is_set_, true)) return;
    const bool is_relapse = cleared_at_ && now - *cleared_at_ < relapse_window_;
    factor_ = is_relapse ? std::min(factor_ * 2, kLargestFactor) : 1;
    differs_since_.reset();
}

void Hysteresis::clear(Instant now) {
    if (!std::exchange(is_set_, false)) return;
    cleared_at_ = now;
    differs_since_.reset();
}

}  // namespace sealane::broker
