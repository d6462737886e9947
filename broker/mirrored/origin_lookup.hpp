#pragma once
// Offset translation with an origin map. Each function returns the scan of the map's history that
// completes its last argument, and the caller runs it with PartitionLog::scan_history. The map and
// that argument must outlive the scan. A core.

#include "broker/mirrored/origin_map.hpp"

namespace sealane::broker {

// The first record that a reader has not read, if it has read the origin's records below `source`
// and all other records of this partition below `here`. Empty if it has read them all.
[[nodiscard]] HistoryScan first_unread(
    const OriginMap& map,
    const kafka::MirrorOrigin& origin,
    Offset source,
    Offset here,
    std::optional<Offset>& unread
);

// Where a reader that has read only the origin's records below `source` resumes at the target. It
// passes no other record behind the partition's first announcement. Empty if the origin is unknown
// or has not reached that offset.
[[nodiscard]] HistoryScan resume_at(
    const OriginMap& map,
    const kafka::MirrorOrigin& origin,
    Offset source,
    std::optional<Offset>& target
);

// Where a reader that has read this partition below `target` resumes at the origin. `target` must
// not be below the log start. Empty if no record of the origin is known to be read.
[[nodiscard]] HistoryScan resume_at_origin(
    const OriginMap& map,
    const kafka::MirrorOrigin& origin,
    Offset target,
    std::optional<Offset>& source
);

struct FoundRun {
    kafka::MirrorOrigin origin;
    OriginRun run;
    friend bool operator==(const FoundRun&, const FoundRun&) = default;
};

// At most `limit` runs that end after `from`, which is a source offset with an origin and a target
// offset without one. The first may lack a part that is below `from`.
[[nodiscard]] HistoryScan runs_from(
    const OriginMap& map,
    const std::optional<kafka::MirrorOrigin>& origin,
    Offset from,
    std::size_t limit,
    std::vector<FoundRun>& found
);

}  // namespace sealane::broker
