#include "broker/groups/share/share_snapshot.hpp"

#include "common/base/mutants.hpp"

#include <algorithm>

namespace sealane::broker::groups {

bool is_well_formed(const kafka::ShareSnapshot& snapshot) {
    if (snapshot.start < Offset(0)) return snapshot.start == kNoOffset && snapshot.ranges.empty();
    Offset next = snapshot.start;
    for (const auto& range : snapshot.ranges) {
        if (range.first < next || range.last < range.first || range.last == Offset(INT64_MAX) ||
            range.deliveries < 0 || range.deliveries == INT16_MAX)
            return false;
        next = range.last + 1;
    }
    return true;
}

kafka::ShareSnapshot truncated(kafka::ShareSnapshot snapshot, Offset end) {
    const Offset reached =
        snapshot.ranges.empty() ? snapshot.start : snapshot.ranges.back().last + 1;
    if (reached <= end) return snapshot;
    snapshot.start = std::min(snapshot.start, end);
    if (SEALANE_MUTANT("only-share-start-truncated")) return snapshot;
    std::erase_if(snapshot.ranges, [end](const auto& range) { return range.first >= end; });
    if (!snapshot.ranges.empty())
        snapshot.ranges.back().last = std::min(snapshot.ranges.back().last, end - 1);
    snapshot.last_epoch = kNoLeaderEpoch;
    snapshot.last_epoch_start = kNoOffset;
    return snapshot;
}

std::int64_t settled_count(const kafka::ShareSnapshot& snapshot) {
    std::int64_t count = 0;
    for (const auto& range : snapshot.ranges)
        if (range.is_settled) count += range.last - range.first + 1;
    return count;
}

}  // namespace sealane::broker::groups
