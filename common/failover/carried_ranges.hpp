#pragma once
// A short list of ranges stands for the whole offset map of a partition: where the target keeps no
// map, it lies beside the position. The newest ranges are all there; behind them, they are the
// sparser the further back they lie. A core.
//
// What a thinned list costs: an offset between two ranges becomes the end of the earlier one, so
// that a group reads some records again and never misses one.

#include "common/kafka/records/link_position.hpp"

#include <optional>
#include <vector>

namespace sealane::failover {

inline constexpr std::size_t kRangesKept = 32;

// What `next` overlaps or precedes is gone: an unclean election took it from the target.
// The range that begins at the source offset `kept` is never thinned out.
void add_range(
    std::vector<kafka::CarriedRange>& ranges,
    const kafka::CarriedRange& next,
    Offset kept = kNoOffset
);

// The target offset after the last range, or 0 if there is none.
[[nodiscard]] Offset target_end(const std::vector<kafka::CarriedRange>& ranges);

// Forgets what a target whose log ends at `end` has lost. `next` may then be too low, never too
// high.
void truncate_to_target(kafka::LinkPosition& position, Offset end);

// The source offset from which on a target whose log starts at `start` certainly has every record.
[[nodiscard]] Offset first_retained(const kafka::LinkPosition& position, Offset start);

// The same history for the link in the opposite direction, which continues at `next`.
[[nodiscard]] kafka::LinkPosition reversed(const kafka::LinkPosition& position, Offset next);

// Records the handover: the source's `position.next` is followed at the target's `end`. With a
// tail, the target has records before that which the source lacks.
void add_handover(kafka::LinkPosition& position, Offset end, bool has_tail);

// The target offset at or before which the record `source` lies; nothing when there is no range.
[[nodiscard]] std::optional<Offset> translated(
    const std::vector<kafka::CarriedRange>& ranges, Offset source
);

// The source offset below which a reader at `target` has read everything. Nothing: the reader has
// not reached the first range.
[[nodiscard]] std::optional<Offset> translated_back(
    const std::vector<kafka::CarriedRange>& ranges, Offset target
);

}  // namespace sealane::failover
