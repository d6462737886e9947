#pragma once
// The format of the journal's files. A core.
//
// A file is a run of blocks, followed by zeros or by blocks of its earlier use. Each block starts
// on a page, so a torn write cannot damage a block that was acknowledged. Numbers are big-endian.
//
//   block   "SLJ1", CRC-32C of the rest (4), length of the entries (4), entries; zeros to the page
//   entry   generation (16), segment (8), position (4), needed size (4), length (4), bytes
//
// Blocks have no sequence numbers. Within a generation, a position of a segment is written only
// once, so entries can be replayed in any order and any number of times.

#include "common/base/buffer.hpp"
#include "common/base/ids.hpp"

#include <vector>

namespace sealane::broker {

inline constexpr std::size_t kJournalPage = 4096;
inline constexpr std::size_t kLargestJournalBlock = 1U << 20U;

struct SegmentPlace {
    Offset segment;  // its base offset
    std::uint32_t position = 0;
    // The segment is synced up to this size before the entry's records count as durable.
    std::uint32_t needed_size = 0;
    friend bool operator==(const SegmentPlace&, const SegmentPlace&) = default;
};

struct JournalEntry {
    Uuid generation;
    SegmentPlace place;
    BufferSlice bytes;
    friend bool operator==(const JournalEntry&, const JournalEntry&) = default;
};

class JournalBlockWriter {
 public:
    JournalBlockWriter();
    void add(const Uuid& generation, const SegmentPlace& place, std::span<const BufferSlice> bytes);
    // The block's size on disk after one more entry with so many bytes.
    [[nodiscard]] std::size_t size_with(std::size_t bytes) const;
    // The same for a block that has no other entry.
    [[nodiscard]] static std::size_t size_of(std::size_t bytes);
    [[nodiscard]] BufferSlice finish() &&;

 private:
    ByteWriter out_;
};

// The entries of all intact blocks of a file, including the blocks behind a damaged one.
[[nodiscard]] std::vector<JournalEntry> read_journal_entries(const BufferSlice& file);

}  // namespace sealane::broker
