#pragma once
// When a log saves its states within a segment, and when its recovery point cannot wait for the
// next checkpoint: together they bound what a start after a crash reads. A core.

#include "common/base/time.hpp"

#include <cstdint>

namespace sealane::broker {

struct RecoveryLimits {
    std::uint64_t snapshot_bytes = UINT64_MAX;  // appended from one snapshot to the next
    Duration checkpoint_interval = Duration::zero();
};

struct SnapshotFacts {
    std::uint64_t bytes_above = 0;  // of the log, above its last snapshot
    std::uint64_t size = 0;         // of that one; zero when it is not known
    Duration age = Duration::zero();
};

enum class SnapshotNeed : std::uint8_t {
    kNone,
    kInTurn,  // of a slow log: there may be thousands, and a checkpoint takes a few of them
    kNow,
};

[[nodiscard]] SnapshotNeed snapshot_need(const RecoveryLimits& limits, const SnapshotFacts& last);

enum class CheckpointNeed : std::uint8_t {
    kInTurn,
    kAhead,  // before the other logs, when those take long
    kNow,
};

// `bytes_above`: of the log, above its recovery point.
[[nodiscard]] CheckpointNeed checkpoint_need(
    const RecoveryLimits& limits, std::uint64_t bytes_above
);

// The pause after each of so many logs that a checkpoint syncs within `spread`. Without it, their
// indexes would take all of a disk's IOPS for a moment.
[[nodiscard]] Duration checkpoint_pause(std::size_t logs, Duration spread);

}  // namespace sealane::broker
