#pragma once
// Offset translation by roots, between partitions that have the same roots in different orders. As
// in origin_lookup.hpp, each function returns the scan that completes its last argument. The scans
// keep their own copy of what they need of the maps. A core.

#include "broker/mirrored/root_map.hpp"
#include "common/kafka/messages/mirror_roots.hpp"

namespace sealane::broker {

// How far a reader that has read this partition below `target` has read each root.
[[nodiscard]] HistoryScan root_positions_at(
    const RootMap& roots, Offset target, std::vector<kafka::RootPosition>& positions
);

// Lowers `unread` to the first record that the reader has not read. `self` is this partition.
[[nodiscard]] HistoryScan first_unread_of_roots(
    const OriginMap& map,
    const RootMap& roots,
    const kafka::MirrorOrigin& self,
    const kafka::RootReader& reader,
    Offset& unread
);

// About `limit` ranges that end after the target offset `from`.
[[nodiscard]] HistoryScan root_ranges_from(
    const RootMap& roots, Offset from, std::size_t limit, std::vector<kafka::RootRange>& ranges
);

}  // namespace sealane::broker
