#pragma once
// How runs change what a partition has of one root. The index applies these functions to the log,
// and the plan of an append applies them to a copy. A core.

#include "common/kafka/messages/mirror_root_types.hpp"

#include <span>

namespace sealane::broker {

// A batch in the offsets of its root.
struct RootBatch {
    Offset base;
    Offset end;
    LeaderEpoch epoch = kNoLeaderEpoch;
    std::int64_t timestamp_ms = -1;
};

// Null if the source has never offered the root.
[[nodiscard]] const kafka::RootPath* find_path(
    const kafka::RootState& root, const kafka::MirrorOrigin& source
);
// The forks whose lost records the source may still deliver, oldest first.
[[nodiscard]] std::span<const kafka::RootFork> unreported_forks(
    const kafka::RootState& root, const kafka::MirrorOrigin& source
);
// The source has skipped offsets, which may have held records of the root.
void break_path(kafka::RootState& root, const kafka::MirrorOrigin& source, std::int8_t reason);

// Applies the hole, the fork or the rewind that precedes the run's records. A fork without an
// expected offset was found in the records, and not reported by a path.
void begin_root_run(
    kafka::RootState& root,
    const kafka::MirrorOrigin& source,
    const kafka::RootRun& run,
    Offset target_base
);
void add_root_batch(
    kafka::RootState& root,
    const kafka::MirrorOrigin& source,
    const RootBatch& batch,
    Offset target_end
);

// The offsets from a given one up to `end` have all arrived, or are all missing.
struct RootStretch {
    Offset end;
    bool has_arrived = false;
};
[[nodiscard]] RootStretch stretch_at(const kafka::RootState& root, Offset offset);

}  // namespace sealane::broker
