#include "common/backup/log_reader.hpp"

#include "common/backup/checkpoint_walk.hpp"
#include "common/backup/spare_packs.hpp"
#include "common/base/text.hpp"
#include "common/identity/sha256.hpp"
#include "common/kafka/records/batch_cursor.hpp"
#include "common/kafka/records/control_record.hpp"
#include "common/runtime/task_group.hpp"

#include <algorithm>
#include <deque>

namespace sealane::backup {

using runtime::Task;

namespace {

// Gets every offset of each log once and in order, either in a run or in a gap.
class LogSink {
 public:
    virtual ~LogSink() = default;
    [[nodiscard]] virtual Status take_run(StoredRun run) = 0;
    [[nodiscard]] virtual Status take_gap(const Uuid& log, OffsetGap gap) = 0;
    [[nodiscard]] virtual Task<Status> end_window() { co_return Status{}; }
};

class PackPass {
 public:
    PackPass(Archive& archive, const RestorePlan& plan, ByteProgress progress, LogSink& sink)
        : archive_(archive), plan_(plan), progress_(std::move(progress)), sink_(sink) {}

    Task<Status> run(std::map<Uuid, Offset> resume_at) {
        for (const auto& [id, saved] : plan_.partitions())
            unread_[saved.log] = {std::max(saved.start, resume_at[saved.log]), saved.end};
        Status done = co_await read_all();
        for (Reading& reading : readings_) co_await reading.task.join();
        co_return done;
    }

 private:
    struct Reading {
        explicit Reading(runtime::World& world) : task(world) {}
        runtime::TaskGroup task;
        std::vector<SectionEntry> entries;
        std::vector<Result<Section>> sections;
    };

    Task<Status> read_all() {
        const auto is_needed = [this](const RunExtent& run) { return needs(run); };
        const auto visit = [&](const ChainedManifest& next) -> Task<Result<bool>> {
            for (const SectionEntry& entry : next.manifest.sections) {
                if (std::ranges::none_of(entry.runs, is_needed)) continue;
                if (window_.is_full_before(entry)) SEALANE_CO_CHECK(co_await read_window());
                window_.add(entry);
            }
            co_return next.number < plan_.manifest;
        };
        SEALANE_CO_TRY(
            const Generation selected,
            co_await manifests_with_runs(archive_, plan_.generation, plan_.manifest, is_needed)
        );
        // A lost manifest shows as a gap in the logs that need it.
        SEALANE_CO_CHECK(co_await archive_.walk(selected, 0, visit, [](const Error&, bool) {}));
        SEALANE_CO_CHECK(co_await read_window());
        SEALANE_CO_CHECK(co_await deliver_oldest());
        for (const auto& [log, range] : unread_)
            SEALANE_CO_CHECK(skip_to(log, range.to, kUnlistedRecords));
        co_return Status{};
    }

    struct Range {
        Offset from;
        Offset to;
    };

    [[nodiscard]] bool needs(const RunExtent& run) const {
        const auto found = unread_.find(run.log);
        return found != unread_.end() &&
               std::max(run.from, found->second.from) < std::min(run.to, found->second.to);
    }

    [[nodiscard]] Status skip_to(const Uuid& log, Offset to, std::string_view cause) {
        Offset& from = unread_.at(log).from;
        if (to <= from) return {};
        return sink_.take_gap(log, {std::exchange(from, to), to, std::string(cause)});
    }

    [[nodiscard]] Status take(
        const SectionEntry& entry, const Result<Section>& section, const SparePacks::Runs& spare
    ) {
        if (!section && section.error().code() != ErrorCode::kCorrupt) return fail(section.error());
        for (std::size_t i = 0; i < entry.runs.size(); ++i) {
            const RunExtent& run = entry.runs[i];
            if (!needs(run)) continue;
            SEALANE_CHECK(skip_to(run.log, run.from, kUnlistedRecords));
            Range& unread = unread_.at(run.log);
            const Offset to = std::min(run.to, unread.to);
            const auto copy = spare.find({run.log, run.from});
            if (!section && copy == spare.end()) {
                SEALANE_CHECK(skip_to(run.log, to, section.error().detail()));
                continue;
            }
            const Offset from = std::exchange(unread.from, to);
            SEALANE_TRY(
                BufferSlice batches,
                batches_between(section ? section->runs[i].batches : copy->second, from, to)
            );
            bytes_ += std::ssize(batches.view());
            SEALANE_CHECK(sink_.take_run({run.log, from, to, std::move(batches)}));
        }
        return {};
    }

    // One window is downloaded while the one before is decrypted and delivered.
    Task<Status> read_window() {
        Reading& reading = readings_.emplace_back(archive_.world());
        reading.entries = window_.take();
        reading.task.spawn([this, &reading]() -> Task<void> {
            reading.sections = co_await archive_.read_sections(reading.entries);
        });
        if (readings_.size() == 1) co_return Status{};
        co_return co_await deliver_oldest();
    }

    Task<Result<SparePacks::Runs>> read_spare_runs(const Reading& reading) {
        if (!plan_.spare_packs) co_return SparePacks::Runs{};
        std::vector<RunExtent> lost;
        for (std::size_t i = 0; i < reading.entries.size(); ++i)
            for (const RunExtent& run : reading.entries[i].runs)
                if (!reading.sections[i] && needs(run)) lost.push_back(run);
        co_return co_await plan_.spare_packs->read(std::move(lost));
    }

    Task<Status> deliver_oldest() {
        Reading& oldest = readings_.front();
        co_await oldest.task.join();
        SEALANE_CO_CHECK(progress_(bytes_));
        SEALANE_CO_TRY(const auto spare, co_await read_spare_runs(oldest));
        for (std::size_t i = 0; i < oldest.entries.size(); ++i)
            SEALANE_CO_CHECK(take(oldest.entries[i], oldest.sections[i], spare));
        readings_.pop_front();
        co_return co_await sink_.end_window();
    }

    Archive& archive_;
    const RestorePlan& plan_;
    ByteProgress progress_;
    LogSink& sink_;
    std::map<Uuid, Range> unread_;
    SectionWindow window_;
    std::deque<Reading> readings_;
    std::int64_t bytes_ = 0;
};

class OmissionFilter final : public LogSink {
 public:
    OmissionFilter(const RestorePlan& plan, RunsVisitor visit)
        : plan_(plan), visit_(std::move(visit)) {}

    Status take_run(StoredRun run) override {
        const LogOmissions& omitted = plan_.omissions_of(run.log);
        if (!omitted.gaps.empty() || !omitted.transactions.empty()) {
            SEALANE_TRY(
                const auto batches, kafka::split_batches(run.batches, kafka::Truncation::kIsError)
            );
            BufferChain kept;
            for (const kafka::RecordBatch& batch : batches)
                if (!omitted.omits(batch->producer_id(), batch->last_offset()))
                    kept.append(batch.bytes());
            run.batches = kept.joined();
        }
        if (!run.batches.empty()) runs_.push_back(std::move(run));
        return {};
    }

    Status take_gap(const Uuid& log, OffsetGap gap) override {
        const auto covers = [&gap](const OffsetGap& known) {
            return known.from <= gap.from && gap.to <= known.to;
        };
        if (std::ranges::any_of(plan_.omissions_of(log).gaps, covers)) return {};
        return fail(ErrorCode::kCorrupt, "records cannot be read: " + gap.cause);
    }

    Task<Status> end_window() override { return visit_(std::exchange(runs_, {})); }

 private:
    const RestorePlan& plan_;
    RunsVisitor visit_;
    std::vector<StoredRun> runs_;
};

class OmissionScan final : public LogSink {
 public:
    explicit OmissionScan(bool omits_aborted) : omits_aborted_(omits_aborted) {}

    Status take_run(StoredRun run) override {
        SEALANE_TRY(
            const auto batches, kafka::split_batches(run.batches, kafka::Truncation::kIsError)
        );
        LogOmissions& omitted = found_[run.log];
        auto& open = open_[run.log];
        for (const kafka::RecordBatch& batch : batches) {
            omitted.last_epoch = std::max(omitted.last_epoch, batch->leader_epoch());
            if (!batch->is_transactional() || batch->record_count() == 0) continue;
            const ProducerId producer = batch->producer_id();
            if (!batch->is_control()) {
                open.try_emplace(producer, Open{batch->base_offset(), {}}).first->second.to =
                    batch->next_offset();
                continue;
            }
            SEALANE_TRY(const auto marker, kafka::transaction_marker_of(batch.view()));
            if (!marker) continue;
            const auto ended = open.extract(producer);
            if (ended && !marker->commit && omits_aborted_)
                omitted.transactions[{producer, ended.mapped().from}] = {ended.mapped().to, false};
        }
        return {};
    }

    // If an abort marker is lost, the producer's next commit would expose the aborted records.
    Status take_gap(const Uuid& log, OffsetGap gap) override {
        omit_open(log, true);
        add_gap(found_[log].gaps, std::move(gap));
        return {};
    }

    [[nodiscard]] std::map<Uuid, LogOmissions> finish() {
        if (omits_aborted_)
            for (const auto& [log, open] : open_) omit_open(log, false);
        return std::move(found_);
    }

 private:
    struct Open {
        Offset from;
        Offset to;
    };

    void omit_open(const Uuid& log, bool is_undecided) {
        for (const auto& [producer, open] : std::exchange(open_[log], {}))
            found_[log].transactions[{producer, open.from}] = {open.to, is_undecided};
    }

    bool omits_aborted_;
    std::map<Uuid, std::map<ProducerId, Open>> open_;
    std::map<Uuid, LogOmissions> found_;
};

}  // namespace

Result<BufferSlice> batches_between(const BufferSlice& bytes, Offset from, Offset to) {
    kafka::BatchCursor cursor(bytes, kafka::Truncation::kIsError);
    std::size_t first = 0;
    std::size_t end = 0;
    while (true) {
        SEALANE_TRY(const auto batch, cursor.next());
        if (!batch || (*batch)->base_offset() >= to) break;
        end = cursor.position();
        if ((*batch)->next_offset() <= from) first = end;
    }
    return bytes.slice(first, end - first);
}

Task<Status> read_logs(
    Archive& archive,
    const RestorePlan& plan,
    std::map<Uuid, Offset> resume_at,
    ByteProgress progress,
    RunsVisitor visit
) {
    OmissionFilter filter(plan, std::move(visit));
    PackPass pass(archive, plan, std::move(progress), filter);
    co_return co_await pass.run(std::move(resume_at));
}

Task<Status> scan_records(Archive& archive, RestorePlan& plan, ByteProgress progress) {
    SEALANE_ASSERT(!plan.is_scanned);
    OmissionScan scan(plan.choice.has_new_offsets);
    PackPass pass(archive, plan, std::move(progress), scan);
    SEALANE_CO_CHECK(co_await pass.run({}));
    plan.omissions = scan.finish();
    plan.is_scanned = true;
    // A run must not resume one that had other gaps, or its list of them would be wrong.
    std::string gaps;
    for (const auto& [log, omitted] : plan.omissions)
        for (const OffsetGap& gap : omitted.gaps)
            gaps += concat(log.to_string(), " ", gap.from.value, " ", gap.to.value, " ");
    if (!gaps.empty()) plan.link += "-" + identity::sha256_hex(gaps).substr(0, 8);
    co_return Status{};
}

}  // namespace sealane::backup
