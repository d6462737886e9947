#include "broker/log/retention_plan.hpp"

#include <algorithm>

namespace sealane::broker {
namespace {

// How many of the `expired` go all the same: up to the newest that has waited too long, or with
// which those that wait are too much. `too_old` of them expired by age, the rest by size.
std::size_t not_held(
    const LogConfig& config,
    std::span<const SegmentFacts> expired,
    std::size_t too_old,
    Offset log_start,
    WallTime now,
    const LogHold& hold
) {
    std::uint64_t waiting = 0;
    for (std::size_t left = expired.size(); left > 0; --left) {
        const SegmentFacts& segment = expired[left - 1];
        if (segment.next_base <= std::max(hold.carried, log_start)) return left;
        if (segment.is_local) waiting += segment.size;
        const bool too_much = waiting > static_cast<std::uint64_t>(hold.bytes);
        const bool too_long =
            left <= too_old && now.ms - segment.newest.ms - config.retention_ms > hold.ms;
        if (too_much || too_long) return left;
    }
    return 0;
}

}  // namespace

// As in Kafka a record from the future keeps its segment; message.timestamp.after.max.ms bounds it.
bool is_too_old(const LogConfig& config, const SegmentFacts& segment, WallTime now) {
    if (!config.retention_deletes || config.retention_ms < 0) return false;
    if (segment.newest.ms < 0) return false;
    return now.ms - segment.newest.ms > config.retention_ms;
}

RetentionPlan plan_retention(
    const LogConfig& config,
    std::span<const SegmentFacts> segments,
    Offset log_start,
    Offset high_watermark,
    WallTime now,
    const LogHold& hold
) {
    std::uint64_t total = 0;
    for (const SegmentFacts& segment : segments) total += segment.size;

    RetentionPlan plan;
    std::size_t too_old = 0;
    bool by_age = true;
    for (const SegmentFacts& segment : segments) {
        const bool active = plan.segments + 1 == segments.size();
        if (segment.next_base > high_watermark || (active && segment.size == 0)) break;
        const bool below_start = segment.next_base <= log_start && !active;
        by_age = by_age && is_too_old(config, segment, now);
        const bool by_size =
            config.retention_deletes && config.retention_bytes >= 0 &&
            total - segment.size >= static_cast<std::uint64_t>(config.retention_bytes);
        if (!below_start && !by_age && !by_size) break;
        total -= segment.size;
        ++plan.segments;
        if (by_age) too_old = plan.segments;
        plan.roll_first = active;
    }
    const std::size_t gone =
        not_held(config, segments.first(plan.segments), too_old, log_start, now, hold);
    if (gone < plan.segments) plan = {gone, false};
    return plan;
}

}  // namespace sealane::broker
