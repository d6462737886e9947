#pragma once
// Purge holds keep tombstones and transaction markers past their delete horizon, for the copies of
// a log that do not have them yet (common/kafka/records/purge_offset.hpp). A core.

#include "common/base/ids.hpp"
#include "common/base/time.hpp"

#include <cstdint>
#include <optional>
#include <span>

namespace sealane::broker {

struct PurgeHold {
    Offset from;          // a copy may lack the records from here on
    std::int64_t ms = 0;  // how long they stay past their delete horizon
};

enum class PurgeVerdict : std::uint8_t { kKeep, kPurge, kPurgeAfterHold };

// Decides about the tombstones or the marker of a batch that ends before `end`.
[[nodiscard]] PurgeVerdict decide_purge(
    Offset end, WallTime horizon, WallTime now, std::span<const PurgeHold> holds
);

// What a cleaning has purged from some segments.
struct Purges {
    Offset end{0};            // after the last batch concerned; 0 if there is none
    bool after_hold = false;  // a copy may still have lacked one of them
};

// The purge offset after a cleaning that began with `before` and covers the log up to `cleaned_to`.
[[nodiscard]] Offset next_purge_offset(Offset before, Purges purges, Offset cleaned_to);

// Tracks the slowest copy that is reading the compacted range. Nothing is purged ahead of it,
// because a copy that had to start again after each cleaning might never finish.
class CopyInProgress {
 public:
    void on_read(Instant now, Offset from);
    // Empty if no copy has read for a minute, or if copies have been reading for a week.
    [[nodiscard]] std::optional<PurgeHold> hold(Instant now) const;

 private:
    [[nodiscard]] bool is_reading(Instant now) const;

    Offset from_ = kNoOffset;
    Instant read_at_;
    Instant began_;
};

}  // namespace sealane::broker
