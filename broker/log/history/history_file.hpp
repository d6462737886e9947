#pragma once
// Reads, searches and extends the history file of one segment (history_block.hpp).

#include "broker/log/history/history_block.hpp"
#include "common/runtime/files.hpp"

#include <memory>
#include <optional>
#include <string>

namespace sealane::broker {

struct HistoryFile {
    HistoryFile(
        const std::string& directory,
        Offset segment,
        std::string_view suffix,
        const Uuid& topic_id,
        PartitionId partition
    );
    [[nodiscard]] std::uint32_t seed_at(std::uint64_t position) const;

    std::string path;
    Offset base;
    std::uint32_t identity = 0;  // a checksum of the log and the segment
};

// The first `size` bytes of a file, which are whole blocks.
struct HistoryPrefix {
    HistorySummary summary;
    std::uint64_t size = 0;
};

// Appends the blocks that follow `prefix` and cover the offsets below `to`, and extends `prefix`.
void write_history_blocks(
    ByteWriter& bytes,
    const HistoryFile& file,
    HistoryPrefix& prefix,
    std::span<const HistoryEntry> entries,
    Offset to,
    std::uint64_t segment_bytes
);
// Writes the entries behind `prefix`, in place of whatever follows it, and does not sync them. The
// file then covers the offsets below `to`.
[[nodiscard]] runtime::Task<Result<HistoryPrefix>> extend_history_file(
    runtime::FileSystem& files,
    HistoryFile file,
    HistoryPrefix prefix,
    std::vector<HistoryEntry> entries,
    Offset to,
    std::uint64_t segment_bytes
);

[[nodiscard]] runtime::Task<Status> sync_history_file(runtime::FileSystem& files, HistoryFile file);

class HistoryReader {
 public:
    // Reads at most the first `size` bytes. A missing file fails with kCorrupt.
    [[nodiscard]] static runtime::Task<Result<HistoryReader>> open(
        runtime::FileSystem& files, HistoryFile file, std::uint64_t size = UINT64_MAX
    );

    using Goal = std::function<bool(const HistorySummary&)>;
    // Continues to the first block that reaches the goal, which all later blocks must reach too.
    // The result is empty if the file ends or is damaged before that block.
    [[nodiscard]] runtime::Task<Result<std::optional<HistoryBlock>>> find(Goal is_reached);
    // The part of the file before the place where the last search ended.
    [[nodiscard]] const HistoryPrefix& passed() const { return passed_; }

 private:
    struct Found {
        HistoryBlock block;
        std::uint64_t end = 0;
    };
    HistoryReader(HistoryFile name, std::unique_ptr<runtime::File> file, std::uint64_t size);
    // From `position` through the next zero byte; empty if there is none.
    [[nodiscard]] runtime::Task<Result<BufferSlice>> bytes_to_zero(std::uint64_t position);
    [[nodiscard]] runtime::Task<Result<std::optional<Found>>> block_at(std::uint64_t position);
    [[nodiscard]] runtime::Task<Status> bisect(const Goal& is_reached);

    HistoryFile name_;
    std::unique_ptr<runtime::File> file_;
    std::uint64_t size_;
    HistoryPrefix passed_;
    std::optional<HistoryPrefix> returned_;  // ends with the block that the last search found
    BufferSlice window_;
    std::uint64_t window_position_ = 0;
};

}  // namespace sealane::broker
