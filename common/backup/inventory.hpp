#pragma once
// Which packs a store has, and which offsets of each log can be read from them.

#include "common/backup/archive.hpp"

#include <deque>
#include <map>
#include <string>
#include <vector>

namespace sealane::backup {

// The beginning of a pack's id, and its size. It takes 8 bytes, because a generation can have
// millions of packs.
class PackMark {
 public:
    PackMark(std::string_view key, std::uint64_t size);
    // The least that the store must have for this section.
    explicit PackMark(const SectionEntry& entry);
    // Returns one mark for each pack of the manifest.
    [[nodiscard]] static std::vector<PackMark> all_of(const Manifest& manifest);
    [[nodiscard]] static BufferSlice encode(const std::vector<PackMark>& marks);
    [[nodiscard]] static std::vector<PackMark> decode(const BufferSlice& bytes);
    [[nodiscard]] bool has_same_id(PackMark other) const;
    [[nodiscard]] std::string id_prefix() const;
    friend auto operator<=>(PackMark, PackMark) = default;

 private:
    explicit PackMark(std::uint64_t bits) : bits_(bits) {}

    std::uint64_t bits_ = 0;
};

class PackListing {
 public:
    [[nodiscard]] static runtime::Task<Result<PackListing>> read(
        store::Store& store, std::int64_t generation
    );
    // "is missing", "is truncated", or empty if some version of the pack is large enough.
    [[nodiscard]] std::string_view fault_of(PackMark needed) const;

 private:
    std::deque<PackMark> packs_;  // sorted
};

struct OffsetGap {
    Offset from;
    Offset to;          // the first offset after it
    std::string cause;  // of its first offset
};
inline constexpr std::string_view kUnlistedRecords = "no readable manifest lists them";
// Appends a gap that is not empty, and joins it with an adjacent one.
void add_gap(std::vector<OffsetGap>& gaps, OffsetGap gap);

// What the manifests so far say about each log. No I/O.
class StoredLogs {
 public:
    // `damage` says why the section cannot be read, and is usually empty.
    void add(const SectionEntry& entry, const std::string& damage);
    void add(const RunExtent& run, const std::string& damage);
    [[nodiscard]] std::vector<OffsetGap> gaps_in(const SavedPartition& partition) const;
    // Includes the bytes below the log's start.
    [[nodiscard]] std::int64_t bytes_of(const Uuid& log) const;

 private:
    struct Log {
        Offset next{0};
        std::int64_t bytes = 0;
        std::vector<OffsetGap> gaps;
    };
    std::map<Uuid, Log> logs_;
};

}  // namespace sealane::backup
