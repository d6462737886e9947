#include "broker/log/directory/checkpoint_plan.hpp"

#include <algorithm>

namespace sealane::broker {

namespace {

// Between two rolls, snapshots add at most one byte to so many of the log.
constexpr std::uint64_t kLogBytesForOne = 16;
// Half a minute as a rule: by then Linux writes the pages back anyway.
constexpr int kSlowCheckpoints = 6;
constexpr std::uint64_t kMuchIsOneOf = 16;  // of snapshot_bytes

bool is_much(const RecoveryLimits& limits, std::uint64_t bytes) {
    return bytes > limits.snapshot_bytes / kMuchIsOneOf;
}

}  // namespace

SnapshotNeed snapshot_need(const RecoveryLimits& limits, const SnapshotFacts& last) {
    if (last.bytes_above < last.size * kLogBytesForOne) return SnapshotNeed::kNone;
    if (last.bytes_above >= limits.snapshot_bytes) return SnapshotNeed::kNow;
    const bool is_old = last.age >= limits.checkpoint_interval * kSlowCheckpoints;
    return is_old && is_much(limits, last.bytes_above) ? SnapshotNeed::kInTurn
                                                       : SnapshotNeed::kNone;
}

// A log asks after each snapshot. Half, so that a checkpoint between two snapshots does not make
// the second one pass.
CheckpointNeed checkpoint_need(const RecoveryLimits& limits, std::uint64_t bytes_above) {
    if (bytes_above >= limits.snapshot_bytes / 2) return CheckpointNeed::kNow;
    return is_much(limits, bytes_above) ? CheckpointNeed::kAhead : CheckpointNeed::kInTurn;
}

Duration checkpoint_pause(std::size_t logs, Duration spread) {
    constexpr std::size_t kLogsWithoutPause = 16;
    if (logs <= kLogsWithoutPause) return Duration::zero();
    return std::min<Duration>(spread / static_cast<std::int64_t>(logs), 20ms);
}

}  // namespace sealane::broker
