#pragma once
// The format of history files. A core.
//
// A file is a sequence of blocks that cover its segment's offsets without a gap. A block ends with
// the only zero byte in it, so a search can bisect the file by position. Numbers are zigzag-encoded
// and little-endian: seven bits in each byte with 0x80 set, then six in a last byte with 0x40 set.
//
//   from, to - from, segment bytes, listed offsets
//   the number of keys; for each: the key, and its latest entry
//   the number of entries; for each: the index of its key, and the entry
//   the CRC-32C of all that, padded to five bytes
//
// An entry is the distance of its base from the previous entry's end (or from `from`), twice its
// length plus one if it is announced, and the differences of its values from those of the block's
// previous entry with its key.

#include "broker/log/history/history.hpp"
#include "common/base/buffer.hpp"
#include "common/base/result.hpp"

#include <vector>

namespace sealane::broker {

// Describes a file from its beginning to the end of a block.
struct HistorySummary {
    Offset to;
    std::uint64_t segment_bytes = 0;  // if `to` is the end of a sealed segment, and otherwise 0
    std::int64_t listed_offsets = 0;  // the sum of the entries' lengths
    std::vector<HistoryEntry> latest = {};  // for each key, sorted by key

    void add(const HistoryEntry& entry);
    [[nodiscard]] const HistoryEntry* latest_of(std::uint64_t key) const;
    [[nodiscard]] bool has_entry_for(const HistoryScan& scan) const;
    // A block should have so many entries that its summary is a small part of it.
    [[nodiscard]] std::size_t entries_per_block() const;
    friend bool operator==(const HistorySummary&, const HistorySummary&) = default;
};

struct HistoryBlock {
    Offset from;
    HistorySummary summary;
    std::vector<HistoryEntry> entries = {};  // those that end in (from, summary.to]

    // How many offsets below `at` the file lists. `at` must be in this block.
    [[nodiscard]] std::int64_t listed_below(Offset at) const {
        std::int64_t count = summary.listed_offsets;
        for (const HistoryEntry& entry : entries) count -= entry.offsets_from(at);
        return count;
    }
    friend bool operator==(const HistoryBlock&, const HistoryBlock&) = default;
};

inline constexpr std::size_t kMaxHistoryBlock = 16U << 20U;

// The checksum continues from `seed`, which ties a block to its log and its position.
void write_history_block(ByteWriter& out, const HistoryBlock& block, std::uint32_t seed);
// `bytes` include the final zero. Fails with kCorrupt.
[[nodiscard]] Result<HistoryBlock> read_history_block(ByteView bytes, std::uint32_t seed);

}  // namespace sealane::broker
