#include "broker/stepdown/cluster_time.hpp"

#include <algorithm>
#include <cstdlib>

namespace sealane::broker {

std::int64_t clock_skew_ms(const NodeViews& nodes) {
    constexpr std::int64_t kToleratedSkewMs = 30'000;
    const std::int64_t own_ms = nodes.self.status->clock_ms;
    std::vector<std::int64_t> clocks{own_ms};
    for (const NodeView& peer : nodes.peers) {
        if (peer.status && peer.status->clock_ms >= 0) clocks.push_back(peer.status->clock_ms);
    }
    std::ranges::sort(clocks);
    const std::int64_t skew_ms = own_ms - clocks[(clocks.size() - 1) / 2];
    return std::abs(skew_ms) > kToleratedSkewMs ? skew_ms : 0;
}

}  // namespace sealane::broker
