#pragma once
// The order of two takeovers.

#include "common/kafka/messages/mirror_turns.hpp"

#include <algorithm>
#include <vector>

namespace sealane::failover {

// Whether the takeover at these ends came after the `other` one. False if either is of an earlier
// version, which did not record its leader epochs.
[[nodiscard]] inline bool is_later_takeover(
    const std::vector<kafka::MirrorLinkEnd>& ends, const std::vector<kafka::MirrorLinkEnd>& other
) {
    const auto epoch_of = [](const std::vector<kafka::MirrorLinkEnd>& all) {
        LeaderEpoch epoch = kNoLeaderEpoch;
        for (const kafka::MirrorLinkEnd& end : all) epoch = std::max(epoch, end.leader_epoch);
        return epoch;
    };
    return epoch_of(other) != kNoLeaderEpoch && epoch_of(ends) > epoch_of(other);
}

}  // namespace sealane::failover
