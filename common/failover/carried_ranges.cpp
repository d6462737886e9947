#include "common/failover/carried_ranges.hpp"

#include <algorithm>

namespace sealane::failover {

using kafka::CarriedRange;

namespace {

// How many records a group may read again without range `i`, as a share of how far it is behind.
double cost_of_dropping(const std::vector<CarriedRange>& ranges, std::size_t i) {
    const CarriedRange& before = ranges[i - 1];
    const Offset end = ranges.back().source + ranges.back().count;
    const Offset unknown_to = ranges[i + 1].source;
    const auto again = static_cast<double>(unknown_to - (before.source + before.count));
    return again / static_cast<double>(end - unknown_to + 1);
}

}  // namespace

void add_range(std::vector<CarriedRange>& ranges, const CarriedRange& next, Offset kept) {
    const auto is_gone = [&next](const CarriedRange& range) {
        return range.source + range.count > next.source || range.target + range.count > next.target;
    };
    while (!ranges.empty() && is_gone(ranges.back())) ranges.pop_back();
    if (!ranges.empty()) {
        CarriedRange& last = ranges.back();
        const bool joins =
            last.source + last.count == next.source && last.target + last.count == next.target;
        if (joins) {
            last.count += next.count;
            return;
        }
    }
    ranges.push_back(next);
    if (ranges.size() <= kRangesKept) return;
    // The first says where everything begins, the last where a group that has read all goes on.
    std::size_t cheapest = ranges[1].source == kept ? 2 : 1;
    for (std::size_t i = 2; i + 1 < ranges.size(); ++i)
        if (ranges[i].source != kept &&
            cost_of_dropping(ranges, i) < cost_of_dropping(ranges, cheapest))
            cheapest = i;
    ranges.erase(ranges.begin() + static_cast<std::ptrdiff_t>(cheapest));
}

std::optional<Offset> translated(const std::vector<CarriedRange>& ranges, Offset source) {
    if (ranges.empty()) return std::nullopt;
    const auto after = std::ranges::upper_bound(ranges, source, {}, &CarriedRange::source);
    if (after == ranges.begin()) return ranges.front().target;
    const CarriedRange& range = *std::prev(after);
    return range.target + std::min(source - range.source, range.count);
}

std::optional<Offset> translated_back(const std::vector<CarriedRange>& ranges, Offset target) {
    const auto after = std::ranges::upper_bound(ranges, target, {}, &CarriedRange::target);
    if (after == ranges.begin()) return std::nullopt;
    const CarriedRange& range = *std::prev(after);
    return range.source + std::min(target - range.target, range.count);
}

Offset target_end(const std::vector<CarriedRange>& ranges) {
    return ranges.empty() ? Offset(0) : ranges.back().target + ranges.back().count;
}

void truncate_to_target(kafka::LinkPosition& position, Offset end) {
    std::vector<CarriedRange>& ranges = position.ranges;
    if (ranges.empty() || target_end(ranges) <= end) return;
    position.next = translated_back(ranges, end).value_or(ranges.front().source);
    std::erase_if(ranges, [end](const CarriedRange& range) { return range.target > end; });
    if (!ranges.empty()) ranges.back().count = position.next - ranges.back().source;
}

Offset first_retained(const kafka::LinkPosition& position, Offset start) {
    for (const CarriedRange& range : position.ranges)
        if (range.target + range.count >= start)
            return range.source + std::max<std::int64_t>(0, start - range.target);
    return position.next;
}

kafka::LinkPosition reversed(const kafka::LinkPosition& position, Offset next) {
    kafka::LinkPosition reverse;
    reverse.next = next;
    for (const CarriedRange& range : position.ranges)
        reverse.ranges.push_back({range.target, range.source, range.count});
    if (position.equal_from != kNoOffset)
        reverse.equal_from = translated(position.ranges, position.equal_from).value_or(next);
    return reverse;
}

void add_handover(kafka::LinkPosition& position, Offset end, bool has_tail) {
    if (has_tail) position.equal_from = position.next;
    position.others = kNoOffset;
    position.intent = {};
    position.is_in_doubt = false;
    add_range(position.ranges, {position.next, end, 0}, position.equal_from);
}

}  // namespace sealane::failover
