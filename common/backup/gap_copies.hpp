#pragma once
// Finds the offsets that a damaged point lacks in the store's other generations.
//
// A restore never mixes generations. Compaction or a source's return from a snapshot may have
// changed the records at those offsets, and the lost ones cannot be compared.

#include "common/backup/restore_plan.hpp"

namespace sealane::backup {

struct GapCopies {
    struct Range {
        TopicPartition partition;  // with the source's topic name
        Offset from;
        Offset to;  // the first offset after it
        friend bool operator==(const Range&, const Range&) = default;
    };
    std::int64_t generation = 0;
    WallTime time;  // selects the point that has them
    std::vector<Range> ranges;
};

// The nearest generation comes first, and no offset is listed twice. It reads manifests and
// listings, but no packs.
[[nodiscard]] runtime::Task<Result<std::vector<GapCopies>>> find_gap_copies(
    Archive& archive, const RestorePlan& plan
);

}  // namespace sealane::backup
