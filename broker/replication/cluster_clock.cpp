#include "broker/replication/cluster_clock.hpp"

#include <algorithm>
#include <cstdlib>

namespace sealane::broker {

namespace {

WallTime own_if_near(WallTime own, WallTime agreed) {
    constexpr std::int64_t kToleratedSkewMs = 30'000;
    return std::abs(own.ms - agreed.ms) <= kToleratedSkewMs ? own : agreed;
}

}  // namespace

void ClusterClock::hear(Instant now, std::vector<WallTime> clocks) {
    std::ranges::sort(clocks);
    medians_ = {now, clocks.at((clocks.size() - 1) / 2), clocks.at(clocks.size() / 2)};
}

WallTime ClusterClock::for_cleanup(Instant now, WallTime own) const {
    if (!medians_) return own;
    return own_if_near(own, {medians_->earlier.ms + to_ms(now - medians_->at)});
}

WallTime ClusterClock::for_timestamp(Instant now, WallTime own) const {
    if (!medians_) return own;
    const std::int64_t since = to_ms(now - medians_->at);
    return own_if_near(
        own, {std::clamp(own.ms, medians_->earlier.ms + since, medians_->later.ms + since)}
    );
}

}  // namespace sealane::broker
