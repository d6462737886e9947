#pragma once
// One cleaning of a log while it is under way. Only the files of the cleaner include this.

#include "broker/log/cleaning/batch_cleaner.hpp"
#include "broker/log/cleaning/cleaned_history.hpp"
#include "broker/log/cleaning/cleaned_segment.hpp"
#include "broker/log/log_inner.hpp"

#include <optional>
#include <set>

namespace sealane::broker {

struct PartitionLog::Inner::Cleaning {
    // `first_base` is that of the first dirty segment: the range may begin inside a batch.
    Cleaning(CleaningOrder with, DirtyRange dirty, Offset first_base, std::uint64_t seed)
        : order(std::move(with)),
          range(dirty),
          map(static_cast<std::uint64_t>(dirty.to - first_base), order.map_bytes, seed),
          mapped_to(dirty.from) {}

    CleaningOrder order;
    DirtyRange range;
    std::vector<CleaningSegment> facts;  // of the segments as they were
    std::vector<SegmentPtr> sources;     // the same segments
    std::uint64_t cuts = 0;              // what the log's is while nobody else changes it
    KeyMap map;
    Offset mapped_to;
    Offset purged_before;  // the purge offset when the cleaning began
    std::optional<BatchCleaner> cleaner;
    CleaningResult result;
    std::uint64_t unpaced = 0;

    struct OfHistory {
        const StoredHistory* stored;
        HistorySummary committed;  // of the segments in `facts`
        // These two belong to the group that is being written.
        std::unique_ptr<CleanedHistory> out = {};
        std::set<std::uint64_t> announced_keys = {};
    };
    std::vector<OfHistory> histories;

    // Of the group that is being written.
    std::unique_ptr<CleanedSegment> out;
    std::optional<kafka::RecordBatch> last_dropped;
    std::optional<Announcement> held;  // it is written only if one of its batches is
    Offset read_to;
    bool changed = false;
};

}  // namespace sealane::broker
