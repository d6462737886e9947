#pragma once
// Which segments retention deletes, by age and by size. A core.

#include "broker/log/log_config.hpp"
#include "common/base/ids.hpp"
#include "common/base/time.hpp"

#include <span>

namespace sealane::broker {

struct SegmentFacts {
    Offset base;
    Offset next_base;  // of the next segment; of the active one: the log end
    std::uint64_t size = 0;
    // The largest time of a record; when none has one, that of the last write. -1: not known, then
    // it is not too old.
    WallTime newest{};
    bool is_local = true;  // a hold limits only the bytes on the disk
};

[[nodiscard]] bool is_too_old(const LogConfig& config, const SegmentFacts& segment, WallTime now);

// Somebody waits for what lies at or above `carried`: retention leaves it, though neither for ever
// nor without bounds.
struct LogHold {
    Offset carried{INT64_MAX};
    std::int64_t ms = 0;     // how much older than retention.ms it may become
    std::int64_t bytes = 0;  // how much there may be of it
};

struct RetentionPlan {
    std::size_t segments = 0;  // how many of the oldest go
    bool roll_first = false;   // the active one goes too: start a new one before
    friend bool operator==(const RetentionPlan&, const RetentionPlan&) = default;
};

// Oldest first, stopping at the first segment that stays. Only what lies below the high watermark
// goes; a segment below the log start goes whatever its age.
[[nodiscard]] RetentionPlan plan_retention(
    const LogConfig& config,
    std::span<const SegmentFacts> segments,
    Offset log_start,
    Offset high_watermark,
    WallTime now,
    const LogHold& hold = {}
);

}  // namespace sealane::broker
