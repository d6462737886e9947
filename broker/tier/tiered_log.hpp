#pragma once
// TieredLog: the read-only log that one catalogue describes. It lives for one operation. Every
// failure is kKafkaStorageError; a missing or damaged object is also reported with its offsets.

#include "broker/log/segment/segment_queries.hpp"
#include "broker/tier/tier_store.hpp"

namespace sealane::broker {

class RemoteSegment;

// Where a batch begins, so that a reader who continues there needs no index.
struct TierPlace {
    TierObjectId segment;
    std::uint32_t position = 0;
};

struct TieredBatches {
    BufferSlice batches;
    Offset next;  // the request's offset if its next batch does not fit
    std::optional<TierPlace> next_place = {};
};

struct TierDamage {
    enum class Lost : std::uint8_t {
        kSegments,
        kCatalogue,
        kEntries,     // the catalogue ends below the local start
        kEverything,  // of the partition, so this broker may have the wrong store
    };
    OffsetRange offsets;
    Error cause;
    Lost lost;
};

class TieredLog {
 public:
    // All arguments but the catalogue outlive it.
    TieredLog(
        runtime::World& world,
        TierStore& store,
        const TierFolder& folder,
        CataloguePtr catalogue,
        std::optional<TierDamage>& damage
    )
        : world_(world),
          store_(store),
          folder_(folder),
          catalogue_(std::move(catalogue)),
          damage_(damage) {}

    [[nodiscard]] const Catalogue& catalogue() const { return *catalogue_; }

    // Reads within one segment.
    [[nodiscard]] runtime::Task<Result<TieredBatches>> read(
        LogRead request, std::optional<TierPlace> place = std::nullopt
    ) const;
    [[nodiscard]] runtime::Task<Result<std::optional<TimestampOffset>>> offset_for_timestamp(
        WallTime at, OffsetRange range
    ) const;
    // Of the segments that overlap the range, without the records below it.
    [[nodiscard]] runtime::Task<Result<WallTime>> largest_timestamp(OffsetRange range) const;
    [[nodiscard]] runtime::Task<Status> add_to_digest(OffsetRange range, RangeDigest& digest) const;
    // The hash of a range within one segment.
    [[nodiscard]] runtime::Task<Result<DigestHash>> digest_within(
        const TieredSegment& entry, OffsetRange range
    ) const;
    // Asks the store whether the segments that overlap the range are still there.
    [[nodiscard]] runtime::Task<Status> check_objects(OffsetRange range) const;
    // The same for all segments from that offset, with one listing instead of a request for each
    // object.
    [[nodiscard]] runtime::Task<Status> take_inventory(Offset from) const;
    // Downloads the segment once its objects are all there.
    [[nodiscard]] runtime::Task<Status> check_whole(const TieredSegment& entry) const;

    // Continues the scan through the segment that holds `below - 1`, and raises its `from`
    // accordingly. False: its visitor has ended it.
    [[nodiscard]] runtime::Task<Result<bool>> scan_history(
        std::string_view suffix, HistoryScan& scan, Offset below
    ) const;
    // Runs a scan for aborted transactions over the segments that can have one with records below
    // `to`.
    [[nodiscard]] runtime::Task<Status> scan_aborted(
        std::string_view suffix, HistoryScan scan, Offset to
    ) const;
    // The offsets in the range that the history lists.
    [[nodiscard]] runtime::Task<Result<std::int64_t>> count_listed(
        std::string_view suffix, OffsetRange range
    ) const;

    [[nodiscard]] runtime::Task<Result<SegmentContents>> contents_of(const TieredSegment& entry
    ) const;
    [[nodiscard]] runtime::Task<Result<std::vector<StateSnapshot>>> snapshots_of(
        const TieredSegment& entry, std::vector<std::string> suffixes
    ) const;

 private:
    [[nodiscard]] std::span<const TieredSegment> overlapping(OffsetRange range) const;
    // Runs `work` with the segment's files, and reports its failure.
    template <class Work>
    [[nodiscard]] auto with_files(const TieredSegment& entry, bool needs_indexes, Work work) const
        -> std::invoke_result_t<Work&, RemoteSegment&>;
    [[nodiscard]] runtime::Task<Status> probe_objects(const TieredSegment& entry) const;
    [[nodiscard]] runtime::Task<Result<bool>> scan_file(
        const TieredSegment& entry, std::string_view suffix, HistoryScan& scan
    ) const;
    [[nodiscard]] runtime::Task<Result<std::int64_t>> listed_below(
        const TieredSegment& entry, std::string_view suffix, Offset at
    ) const;

    runtime::World& world_;
    TierStore& store_;
    const TierFolder& folder_;
    CataloguePtr catalogue_;
    std::optional<TierDamage>& damage_;
};

}  // namespace sealane::broker
