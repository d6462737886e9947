#pragma once
// StoredHistory: the files that hold one state's history, one for each segment that overlaps
// History::stored(). A snapshot names that range, and is written only after the files are synced.
// Whatever a file holds beyond the range is ignored, and overwritten later. A file that is missing,
// short or damaged is rebuilt from its segment when it is needed.
//
// The caller holds the log's history turn, so no segment is removed or replaced meanwhile.

#include "broker/log/history/history_file.hpp"
#include "broker/log/log_inner.hpp"

#include <map>
#include <set>

namespace sealane::broker {

class PartitionLog::Inner::StoredHistory {
 public:
    StoredHistory(Inner& log, LogState& state)
        : log_(log), state_(state), history_(*state.history()) {}

    [[nodiscard]] const LogState& state() const { return state_; }
    [[nodiscard]] const History& history() const { return history_; }
    [[nodiscard]] HistoryFile file(Offset base, const std::string& directory) const;

    // Whether the memory holds a block's worth of entries besides the newest ones.
    [[nodiscard]] bool has_block_to_store() const;
    // Stores them. After a failure they stay in memory until twice as many have gathered.
    runtime::Task<void> store_blocks();
    // Stores all entries below this offset.
    runtime::Task<Status> store_below(Offset to);
    // Syncs what has been stored. The caller needs no turn.
    runtime::Task<Status> sync();

    // Covers the stored and the recent entries.
    runtime::Task<Status> scan(HistoryScan scan);
    // The number of offsets in [from, to) that the entries list.
    runtime::Task<Result<std::int64_t>> count_listed(Offset from, Offset to);
    // Has the latest entry of each key in the segments below `to`, whose entries must be stored.
    runtime::Task<Result<HistorySummary>> summary_below(Offset to);

    // Call this when the segments that begin in [from, to) have changed or are gone.
    void forget_files(Offset from, Offset to);

 private:
    [[nodiscard]] HistoryFile file_of(std::size_t segment) const;
    [[nodiscard]] std::size_t first_with_file(Offset from) const;
    [[nodiscard]] bool has_file(std::size_t segment) const;
    // The offset up to which the segment's file counts.
    [[nodiscard]] Offset limit_of(std::size_t segment) const;
    [[nodiscard]] std::uint64_t sealed_bytes(std::size_t segment, Offset to) const;
    runtime::Task<Result<HistoryPrefix>> extend(
        std::size_t segment, HistoryPrefix prefix, std::vector<HistoryEntry> entries, Offset to
    );
    runtime::Task<Result<const HistoryPrefix*>> prefix_of(std::size_t segment);
    runtime::Task<Result<HistoryPrefix>> read_prefix(std::size_t segment);
    // Makes `last_read_` the first block that reaches the goal, as the file's last block must.
    runtime::Task<Status> read_block(
        std::size_t segment, std::optional<HistoryReader>& reader, HistoryReader::Goal goal
    );
    [[nodiscard]] bool has_read(Offset offset) const;
    runtime::Task<Result<std::int64_t>> count_stored(Offset from);

    // stored_history_rebuild.cpp
    runtime::Task<Status> rebuild(std::size_t segment, std::string cause);
    runtime::Task<Result<HistoryPrefix>> derive_file(std::size_t segment, HistoryFile file);

    Inner& log_;
    LogState& state_;
    History& history_;
    std::map<Offset, HistoryPrefix> prefixes_;  // of the files that have been used, by segment
    std::set<Offset> unsynced_;
    std::optional<HistoryBlock> last_read_;  // consumers and mirrors ask for the same place again
    std::size_t due_entries_ = HistorySummary{}.entries_per_block();
};

}  // namespace sealane::broker
