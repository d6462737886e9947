#pragma once
// CleanedHistory: the history file of a segment that a cleaning writes. An entry stays if a record
// of its range or its announcement stays. Call the methods in the order of the log.

#include "broker/log/history/history_file.hpp"

#include <deque>

namespace sealane::broker {

class CleanedHistory {
 public:
    using Source = std::function<runtime::Task<Status>(HistoryScan)>;
    // The new segment ends at `end`. `source` scans the log's present history.
    CleanedHistory(runtime::FileSystem& files, HistoryFile file, Offset end, Source source);

    // The end of the range that the batch at this offset announces, or -1 if none is known.
    [[nodiscard]] runtime::Task<Result<Offset>> announced_end(Offset announcement);
    // The new segment has a batch with records at these offsets.
    [[nodiscard]] runtime::Task<Status> keep(Offset base, Offset end);
    // Completes the file and syncs it.
    [[nodiscard]] runtime::Task<Status> finish(std::uint64_t segment_bytes);

 private:
    [[nodiscard]] runtime::Task<Status> read_more();
    [[nodiscard]] runtime::Task<Status> write_below(Offset to, std::uint64_t segment_bytes);

    runtime::FileSystem& files_;
    HistoryFile file_;
    Offset end_;
    Source source_;
    Offset read_to_;
    std::deque<HistoryEntry> undecided_;
    History kept_{""};
    HistoryPrefix written_;
};

}  // namespace sealane::broker
