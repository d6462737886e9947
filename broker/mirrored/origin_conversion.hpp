#pragma once
// WholeMapConversion: loads an `.origins` snapshot of version 0, which lists every run of the log,
// origin by origin. It reads the file three times in pieces: for its checksum, for the positions
// and the places of the lists, and to merge the lists into the history. A core.

#include "broker/log/log_state.hpp"
#include "broker/mirrored/origin_map_reader.hpp"
#include "broker/mirrored/root_map.hpp"

#include <queue>

namespace sealane::broker {

class WholeMapConversion final : public SnapshotConversion {
 public:
    struct Layout {
        std::uint64_t size = 0;
        std::uint64_t checksummed_from = 0;
        std::uint32_t checksum = 0;
        std::uint64_t map_from = 0;
        bool needs_open_run = false;  // the snapshot was taken within a run
    };
    // The map must be empty, and is of no use after a failure.
    WholeMapConversion(OriginMap& map, RootMap& roots, Layout layout)
        : map_(map), roots_(roots), layout_(layout), file_{layout.checksummed_from} {}

    [[nodiscard]] Result<std::optional<Piece>> step(BufferSlice bytes) override;

 private:
    enum class Phase : std::uint8_t {
        kChecksum,
        kOriginCount,
        kOrigin,
        kRuns,
        kOpenRun,
        kLocalRecords,
        kBeginnings,
        kMerge,
    };
    struct Cursor {
        std::uint64_t position = 0;
        BufferSlice window = {};  // the bytes from that position on that have been read
        std::int64_t left = 0;    // items of the list
        OriginRun last{Offset(0), Offset(0)};
    };
    // The runs of an origin, or the ranges of local records.
    struct List {
        Cursor cursor;
        std::optional<std::size_t> origin;
        bool is_lost = false;  // it was split from that origin by a fork
        OriginRun first = {};
    };

    // The piece to read if the cursor's window may end within the next `needed` bytes.
    [[nodiscard]] std::optional<Piece> refill(Cursor& cursor, std::size_t needed, std::size_t size);
    [[nodiscard]] Status check_piece();
    [[nodiscard]] Status survey();
    void survey_origin(OriginMapReader& in);
    void survey_run(OriginMapReader& in);
    void survey_open_run(OriginMapReader& in);
    void survey_beginnings(OriginMapReader& in);
    void begin_list(List list, OriginMapReader& in);
    [[nodiscard]] Result<std::optional<Piece>> merge();
    void add_to_history(const List& list);

    OriginMap& map_;
    RootMap& roots_;
    Layout layout_;
    Phase phase_ = Phase::kChecksum;
    Cursor file_;
    Cursor* reading_ = nullptr;  // it gets the next piece
    std::size_t asked_ = 0;
    std::uint32_t checksum_ = 0;
    std::int64_t origins_left_ = 0;
    std::vector<List> lists_;
    std::vector<std::size_t> to_advance_;         // the lists whose next item is not read yet
    using Head = std::pair<Offset, std::size_t>;  // a list's next target offset, and its index
    std::priority_queue<Head, std::vector<Head>, std::greater<>> heads_;
    Offset merged_to_{0};
    OriginRun whole_run_{Offset(0), Offset(0)};  // the last one that was merged
};

}  // namespace sealane::broker
