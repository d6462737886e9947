#include "mirror/link/link_trend.hpp"

#include <algorithm>

namespace sealane::mirror {
namespace {

constexpr Duration kTrendSpan = std::chrono::seconds(30);
// A lag that falls more slowly than this is as good as constant.
constexpr Duration kLongestCatchUp = std::chrono::days(365);

using TrendSeconds = std::chrono::duration<double>;

}  // namespace

void LinkTrend::add(Sample sample) {
    if (!samples_.empty() && sample.at <= samples_.back().at) return;
    samples_.push_back(sample);
    while (sample.at - samples_.front().at > kTrendSpan) samples_.pop_front();
}

std::optional<std::int64_t> LinkTrend::line_rate() const {
    if (samples_.size() < 2) return std::nullopt;
    const auto bytes = static_cast<double>(samples_.back().line_bytes - samples_[0].line_bytes);
    return static_cast<std::int64_t>(
        bytes / TrendSeconds(samples_.back().at - samples_[0].at).count()
    );
}

// The estimate starts at the peak, because a backlog often appears at once, after an outage.
std::optional<Duration> LinkTrend::catch_up_time(std::int64_t lag_records) const {
    const auto peak = std::ranges::max_element(samples_, {}, &Sample::lag_records);
    if (peak == samples_.end() || peak->lag_records == samples_.back().lag_records)
        return std::nullopt;
    const auto fallen = static_cast<double>(peak->lag_records - samples_.back().lag_records);
    const TrendSeconds left =
        TrendSeconds(samples_.back().at - peak->at) * (static_cast<double>(lag_records) / fallen);
    if (left > kLongestCatchUp) return std::nullopt;
    return std::chrono::ceil<Duration>(left);
}

}  // namespace sealane::mirror
