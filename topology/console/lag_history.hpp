#pragma once
// How far a link was behind during the last minutes: the worst of every few seconds.

#include "common/base/time.hpp"

#include <cstdint>
#include <deque>
#include <optional>

namespace sealane::topology {

struct LagSample {
    std::int64_t at_ms = 0;  // wall clock, the beginning of its step
    // Nothing: unknown.
    std::optional<std::int64_t> records;
    std::optional<std::int64_t>
        ms;  // the age of the oldest record that is not replicated, as the mirror knows it
};

class LagHistory {
 public:
    static constexpr Duration kStep = 5s;
    static constexpr Duration kSpan = 15min;

    // `mirror_ms` is the mirror's word for the time. Where it has none, the records that are
    // missing came after the last moment at which none was.
    void add(
        WallTime now, std::optional<std::int64_t> records, std::optional<std::int64_t> mirror_ms
    );
    [[nodiscard]] const std::deque<LagSample>& samples() const { return samples_; }
    [[nodiscard]] std::optional<std::int64_t> lag_ms() const { return lag_ms_; }

 private:
    std::deque<LagSample> samples_;
    std::optional<std::int64_t> lag_ms_;
    std::optional<std::int64_t> caught_up_at_ms_;
};

}  // namespace sealane::topology
