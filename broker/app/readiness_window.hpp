#pragma once
// ReadinessWindow: decides when a broker reports ready although an address cannot be reached. A
// core.
//
// An orchestrator may publish a broker's DNS name or service only while the broker is ready. Such
// an address looks like a wrong one, and readiness that waited for it would wait forever. So the
// broker is ready for a window of time, and not ready for a longer pause if that did not help.
// Windows and pauses double.

#include "common/base/time.hpp"

#include <optional>

namespace sealane::broker {

class ReadinessWindow {
 public:
    static constexpr Duration kFirstWindow = 30s;
    static constexpr Duration kLongestWindow = 120s;
    static constexpr int kPauseInWindows = 10;

    enum class Addresses : std::uint8_t {
        kReachable,
        kUnreachable,  // and nothing else keeps the broker from being ready
        kUntested,     // unreachable, but the broker is not ready for another reason
    };
    void observe(Instant now, Addresses addresses);
    [[nodiscard]] bool is_open(Instant now) const { return now >= closed_until_; }

 private:
    Duration window_ = kFirstWindow;
    std::optional<Instant> opened_;
    Instant closed_until_;
};

}  // namespace sealane::broker
