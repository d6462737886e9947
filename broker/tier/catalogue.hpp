#pragma once
// The catalogue of a partition's tiered segments, and the table of contents of one segment. A core.

#include "broker/log/epoch_cache.hpp"
#include "broker/log/history/history_block.hpp"
#include "broker/log/retention_plan.hpp"
#include "common/kafka/messages/tier.hpp"

#include <optional>
#include <string>
#include <vector>

namespace sealane::broker {

using kafka::TierCommit;
using kafka::TierObjectId;

struct TieredSegment {
    TierObjectId id;
    // It counts for the offsets in [from, end). Its first batch may begin earlier, at `base`.
    Offset base{0};
    Offset from{0};
    Offset end{0};
    std::int64_t bytes = 0;           // of the batches
    std::int64_t index_bytes = 0;     // of its other files together
    std::int32_t contents_bytes = 0;  // of the table of contents, which ends those
    std::int64_t max_timestamp_ms = -1;
    Offset max_timestamp_offset = kNoOffset;
    Uuid digest;  // the RangeDigest of [from, end)
    // The first record of the transactions whose abort markers are in this segment, or -1.
    Offset earliest_aborted = kNoOffset;
    std::int64_t listed_offsets = 0;  // as in HistorySummary, of the mirrored runs
    bool has_snapshots = false;       // of the states at `end`

    // When its age is zero, if the log starts at that offset.
    [[nodiscard]] WallTime newest(Offset log_start) const;
    static void fields(auto& io, auto& m) {
        using kafka::Since;
        io.field("CreatedMs", m.id.created_ms, Since{0});
        io.field("Random", m.id.random, Since{0});
        io.field("Base", m.base, Since{0});
        io.field("From", m.from, Since{0});
        io.field("End", m.end, Since{0});
        io.field("Bytes", m.bytes, Since{0});
        io.field("IndexBytes", m.index_bytes, Since{0});
        io.field("ContentsBytes", m.contents_bytes, Since{0});
        io.field("MaxTimestampMs", m.max_timestamp_ms, Since{0});
        io.field("MaxTimestampOffset", m.max_timestamp_offset, Since{0});
        io.field("Digest", m.digest, Since{0});
        io.field("EarliestAborted", m.earliest_aborted, Since{0});
        io.field("ListedOffsets", m.listed_offsets, Since{0});
        io.field("HasSnapshots", m.has_snapshots, Since{0});
    }
    friend bool operator==(const TieredSegment&, const TieredSegment&) = default;
};

struct TieredEpoch {
    LeaderEpoch epoch = kNoLeaderEpoch;
    Offset start{0};
    static void fields(auto& io, auto& m) {
        io.field("Epoch", m.epoch, kafka::Since{0});
        io.field("Start", m.start, kafka::Since{0});
    }
    friend bool operator==(const TieredEpoch&, const TieredEpoch&) = default;
};

// What a catalogue learns from an upload.
struct UploadedSegment {
    TieredSegment segment;
    EpochCache epochs;
    Offset rewritten_to{0};
};

// Its segments adjoin, and its epochs ascend.
struct Catalogue {
    static constexpr kafka::MessageSchema kSchema{
        "SealaneTierCatalogue", kafka::MessageKind::kData, -1, {0, 0}, 0
    };

    std::vector<TieredSegment> segments;
    std::vector<TieredEpoch> epochs;
    Offset rewritten_to{0};  // replicas may have other batches below it

    [[nodiscard]] Offset end() const { return segments.empty() ? kNoOffset : segments.back().end; }
    // The index of the first segment that ends after the offset.
    [[nodiscard]] std::size_t index_of(Offset offset) const;
    [[nodiscard]] EpochCache epoch_cache() const;

    // False if the segment does not continue the last one.
    [[nodiscard]] bool append(const UploadedSegment& uploaded);
    // These two keep or drop whole segments.
    void drop_below(Offset start);
    void drop_beyond(Offset last_end);

    static void fields(auto& io, auto& m) {
        io.field("Segments", m.segments, kafka::Since{0});
        io.field("Epochs", m.epochs, kafka::Since{0});
        io.field("RewrittenTo", m.rewritten_to, kafka::Since{0});
    }
    friend bool operator==(const Catalogue&, const Catalogue&) = default;
};
// Fails with kCorrupt.
[[nodiscard]] Result<Catalogue> decode_catalogue(BufferSlice bytes);

// The commit that follows `before`. An empty catalogue is not stored, and starts at `empty_at`.
[[nodiscard]] TierCommit commit_of(
    const Catalogue& catalogue, TierObjectId id, const TierCommit& before, Offset empty_at
);
// The segments between the two starts. One that is partly local counts only there.
[[nodiscard]] std::vector<SegmentFacts> facts_for_retention(
    const Catalogue& catalogue, Offset log_start, Offset local_start
);

// For each history of a log, the latest entry of each key below an offset.
struct LatestEntries {
    struct Entry {
        Offset base{0};
        Offset end{0};
        std::int64_t key = 0;
        std::vector<std::int64_t> values;
        bool is_announced = false;
        static void fields(auto& io, auto& m) {
            io.field("Base", m.base, kafka::Since{0});
            io.field("End", m.end, kafka::Since{0});
            io.field("Key", m.key, kafka::Since{0});
            io.field("Values", m.values, kafka::Since{0});
            io.field("IsAnnounced", m.is_announced, kafka::Since{0});
        }
        friend bool operator==(const Entry&, const Entry&) = default;
    };
    std::string suffix;
    std::vector<Entry> entries;
    static void fields(auto& io, auto& m) {
        io.field("Suffix", m.suffix, kafka::Since{0});
        io.field("Entries", m.entries, kafka::Since{0});
    }
    friend bool operator==(const LatestEntries&, const LatestEntries&) = default;
};

struct SegmentContents {
    static constexpr kafka::MessageSchema kSchema{
        "SealaneTierContents", kafka::MessageKind::kData, -1, {0, 0}, 0
    };

    struct File {
        std::string suffix;
        std::int64_t position = 0;
        std::int64_t size = 0;
        static void fields(auto& io, auto& m) {
            io.field("Suffix", m.suffix, kafka::Since{0});
            io.field("Position", m.position, kafka::Since{0});
            io.field("Size", m.size, kafka::Since{0});
        }
        friend bool operator==(const File&, const File&) = default;
    };
    TierObjectId id;
    Offset end{0};
    std::vector<File> files;
    // Of this segment and all before it, so that a scan can bisect the segments.
    std::vector<LatestEntries> latest;

    [[nodiscard]] const File* find(std::string_view suffix) const;
    [[nodiscard]] HistorySummary summary_of(std::string_view suffix) const;
    void add_summary(std::string_view suffix, const HistorySummary& summary);
    static void fields(auto& io, auto& m) {
        io.field("CreatedMs", m.id.created_ms, kafka::Since{0});
        io.field("Random", m.id.random, kafka::Since{0});
        io.field("End", m.end, kafka::Since{0});
        io.field("Files", m.files, kafka::Since{0});
        io.field("Latest", m.latest, kafka::Since{0});
    }
    friend bool operator==(const SegmentContents&, const SegmentContents&) = default;
};
// Fails with kCorrupt.
[[nodiscard]] Result<SegmentContents> decode_contents(BufferSlice bytes);

}  // namespace sealane::broker
