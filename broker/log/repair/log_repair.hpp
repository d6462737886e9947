#pragma once
// LogRepair: fills the gaps of a closed log with batches from other copies of the partition. Only
// segments with a gap are rewritten, each atomically, so a crash leaves a log with fewer gaps.

#include "broker/log/repair/log_survey.hpp"
#include "broker/log/repair/lost_markers.hpp"
#include "broker/log/repair/set_aside.hpp"
#include "broker/log/repair/stored_batches.hpp"

#include <span>

namespace sealane::broker {

class LogRepair {
 public:
    struct Offer {
        BufferSlice batches;
        bool is_final = true;  // every replica has answered
    };
    using Source = std::function<runtime::Task<Result<Offer>>(EpochRange)>;
    // What the log would be after a repair.
    struct Prospect {
        Offset end;
        std::int64_t unreadable = 0;  // offsets below `end` that no copy can supply
        bool is_complete = true;
    };
    enum class Loss : std::uint8_t { kRefused, kAccepted };

    LogRepair(runtime::FileSystem& files, ClosedLog log, LogSurvey survey, Source source)
        : files_(files),
          log_(std::move(log)),
          survey_(std::move(survey)),
          source_(std::move(source)) {}

    // Asks for the missing batches, and writes nothing.
    [[nodiscard]] runtime::Task<Result<Prospect>> assess();
    // With kAccepted, offsets that no copy can supply become empty batches, as after compaction,
    // or transaction markers, and their damaged bytes go to `store`. The producer state among
    // `states` is overwritten. The survey is outdated afterwards, also after a failure.
    [[nodiscard]] runtime::Task<Status> apply(
        Loss loss, SetAsideStore& store, std::vector<LogState*> states
    );
    // Whether there are gaps, and the other copies have exactly the batches that were there.
    [[nodiscard]] runtime::Task<Result<bool>> can_restore();
    // Writes such batches back, and gives the damaged bytes to `store`. Unlike apply(), it leaves
    // indexes and checkpoints valid, so the rest of the log is neither scanned nor compared.
    [[nodiscard]] runtime::Task<Status> restore(SetAsideStore& store);
    [[nodiscard]] const LogSurvey& survey() const { return survey_; }

 private:
    struct Filled {
        Offset end;  // after the last batch; -1 before the first batch of the log
        std::uint64_t bytes = 0;
        std::int64_t missing = 0;  // offsets, including those from `end` on
    };
    // Receives the content of the repaired log in order. Either function may be empty.
    struct Visitor {
        std::function<runtime::Task<Status>(kafka::RecordBatch)> batch = {};
        std::function<runtime::Task<Status>(Offset from, Offset to)> hole = {};
    };
    [[nodiscard]] runtime::Task<Result<Filled>> fill(LogGap gap, Visitor visitor);
    [[nodiscard]] Visitor writing_to(SegmentWriter& writer, const LogGap& gap);
    [[nodiscard]] runtime::Task<Result<Offer>> ask(LogGap gap, EpochRange range);
    [[nodiscard]] runtime::Task<Status> pad(SegmentWriter& writer, Offset from, Offset to);
    [[nodiscard]] bool is_exact(const LogGap& gap, const Filled& filled) const;
    // The gaps belong to one segment.
    [[nodiscard]] runtime::Task<Status> rewrite(
        std::span<const LogGap> gaps, Loss loss, SetAsideStore& store
    );
    [[nodiscard]] runtime::Task<Status> write_text_files();

    // In log_repair_segments.cpp. Returns whether the batches are the gap's own. `writer` may be
    // null.
    [[nodiscard]] runtime::Task<Result<bool>> refill(LogGap gap, SegmentWriter* writer);
    [[nodiscard]] runtime::Task<Status> restore_segment(
        std::vector<LogGap> gaps, SetAsideStore& store
    );

    // In log_repair_transactions.cpp.
    [[nodiscard]] runtime::Task<Status> visit_log(Visitor visitor);
    [[nodiscard]] Offset snapshots_trusted_from() const;
    [[nodiscard]] runtime::Task<Result<LostMarkers::Snapshot>> load_snapshot(
        std::vector<LogState*> states
    );
    [[nodiscard]] runtime::Task<Status> plan_markers(
        SetAsideStore& store, std::vector<LogState*> states
    );
    [[nodiscard]] runtime::Task<Status> remove_snapshots_above(Offset limit);

    runtime::FileSystem& files_;
    ClosedLog log_;
    LogSurvey survey_;
    Source source_;
    LostMarkers::Markers markers_;
};

}  // namespace sealane::broker
