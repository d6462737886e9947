#pragma once
// Hysteresis: turns periodic observations of a fault into a state that does not flap. The state
// is set when the fault has lasted for a delay, and cleared when it has been absent for a recovery
// time. The recovery time doubles with each relapse.

#include "common/base/time.hpp"

#include <optional>

namespace sealane::broker {

class Hysteresis {
 public:
    static constexpr Duration kRelapseWindow = 10min;
    static constexpr int kLargestFactor = 16;
    // A longer gap between observations means that this process was paused or starved, and knows
    // nothing about that time.
    static constexpr Duration kLongestGap = 2s;

    Hysteresis(Duration delay, Duration recovery, Duration relapse_window = kRelapseWindow)
        : delay_(delay), recovery_(recovery), relapse_window_(relapse_window) {}

    // Returns is_set().
    bool observe(Instant now, bool is_faulty);
    void set(Instant now);
    void clear(Instant now);
    [[nodiscard]] bool is_set() const { return is_set_; }

 private:
    Duration delay_;
    Duration recovery_;
    Duration relapse_window_;
    int factor_ = 1;
    bool is_set_ = false;
    Instant observed_at_;
    std::optional<Instant> differs_since_;
    std::optional<Instant> cleared_at_;
};

}  // namespace sealane::broker
