#pragma once
// LinkTrend: a link's rate on the line, and when its backlog will be replicated, from samples of
// the last 30 s. A core.

#include "common/base/time.hpp"

#include <cstdint>
#include <deque>
#include <optional>

namespace sealane::mirror {

class LinkTrend {
 public:
    struct Sample {
        Instant at;
        std::int64_t line_bytes = 0;
        std::int64_t lag_records = 0;
    };
    void add(Sample sample);

    // In bytes per second. Empty until there are two samples.
    [[nodiscard]] std::optional<std::int64_t> line_rate() const;
    // How long a lag of this size lasts. Empty unless the lag has been falling.
    [[nodiscard]] std::optional<Duration> catch_up_time(std::int64_t lag_records) const;

 private:
    std::deque<Sample> samples_;
};

}  // namespace sealane::mirror
