#include "broker/log/repair/log_survey.hpp"

#include "broker/log/repair/stored_batches.hpp"
#include "broker/log/segment/segment_name.hpp"
#include "common/base/coverage_marks.hpp"
#include "common/base/text.hpp"

#include <algorithm>

namespace sealane::broker {

using runtime::Task;

namespace {

class Surveyor {
 public:
    Surveyor(runtime::FileSystem& files, ClosedLog log, std::function<bool()> is_wanted)
        : files_(files), log_(std::move(log)), is_wanted_(std::move(is_wanted)) {}

    Task<Result<LogSurvey>> run(std::set<Offset> only) {
        const auto bases = co_await list_segments(files_, log_.directory);
        if (!bases && bases.error().code() != ErrorCode::kNotFound) co_return fail(bases.error());
        found_.exists = bases.has_value();
        if (!found_.exists) co_return found_;
        SEALANE_CO_CHECK(co_await read_text_files());
        const Offset start = found_.end = found_.bounds.local_start;
        if (bases->empty() && start < needed_end_)
            found_.gaps.push_back({LogGap::Place::kAtEnd, start, needed_end_});
        if (!bases->empty() && start < bases->front())
            found_.gaps.push_back({LogGap::Place::kBeforeSegments, start, bases->front()});
        for (std::size_t i = 0; i < bases->size(); ++i) {
            if (!only.empty() && !only.contains((*bases)[i])) continue;
            const Offset next = i + 1 < bases->size() ? (*bases)[i + 1] : kNoOffset;
            if (next == kNoOffset || next > start)
                SEALANE_CO_CHECK(co_await scan((*bases)[i], next));
        }
        // Damage beyond what was durable is a torn write, which the next opening truncates.
        std::erase_if(found_.gaps, [this](const LogGap& gap) { return gap.from >= needed_end_; });
        co_return found_;
    }

 private:
    // A file that is missing or damaged counts as empty.
    Task<Result<BufferSlice>> read_text(std::string_view name) {
        auto text =
            co_await runtime::read_file(files_, concat(log_.directory, "/", name), kMaxLogTextFile);
        if (!text && text.error().code() == ErrorCode::kNotFound) co_return BufferSlice();
        co_return text;
    }

    Task<Status> read_text_files() {
        const auto stored = co_await read_partition_metadata(files_, log_.directory);
        if (stored && !stored->fits(log_.topic_id, log_.partition.partition))
            co_return fail(
                ErrorCode::kInconsistentTopicId, log_.directory + " belongs to another partition"
            );
        SEALANE_CO_TRY(const auto bounds, co_await read_text(kBoundsFile));
        found_.bounds = decode_log_bounds(bounds.text(), {log_.topic_id, log_.partition.partition})
                            .value_or(LogBounds{});
        SEALANE_CO_TRY(const auto epochs, co_await read_text(kEpochsFile));
        found_.epochs = decode_epoch_checkpoint(epochs.text()).value_or(EpochCache{});
        if (const Offset limit = found_.bounds.recovery_point_limit; limit != kNoOffset) {
            SEALANE_MARK("survey-before-checkpoint");
            log_.recovery_point = std::min(log_.recovery_point, limit);
            log_.durable_end = std::min(log_.durable_end, limit);
        }
        needed_end_ = std::max(
            {log_.recovery_point, log_.durable_end, log_.open_end, found_.bounds.local_start}
        );
        if (!found_.epochs.entries().empty()) epochs_saved_to_ = log_.recovery_point;
        co_return Status{};
    }

    [[nodiscard]] bool belongs(
        const IntactBatches::Found& found, bool follows_damage, Offset next_base
    ) const {
        const Offset base = found.batch->base_offset();
        if (base < found_.end || (next_base != kNoOffset && found.batch->next_offset() > next_base))
            return false;
        if (found.has_digest) return true;
        if (base != found_.end && !follows_damage && base > found_.bounds.rewritten_to)
            return false;
        const LeaderEpoch known = found_.epochs.epoch_at(base);
        const LeaderEpoch epoch = found.batch->leader_epoch();
        return epoch == known || known == kNoLeaderEpoch ||
               (epoch > known && base >= epochs_saved_to_);
    }

    // A checkpoint that points into an intact batch is not this log's, and would fail every
    // opening.
    void note_checkpoints_inside(const kafka::RecordBatchView& batch) {
        Offset& limit = found_.bounds.recovery_point_limit;
        for (const Offset point : {log_.recovery_point, log_.durable_end}) {
            if (batch.base_offset() < point && point < batch.next_offset() &&
                (limit == kNoOffset || point <= limit))
                limit = batch.base_offset();
        }
    }

    Task<Status> scan(Offset base, Offset next_base) {
        SEALANE_CO_TRY(
            auto batches,
            co_await IntactBatches::open(files_, log_.directory, log_.topic_id, base, base)
        );
        const std::uint64_t size = batches.file_size();
        std::uint64_t position = 0;
        found_.end = base;
        for (;;) {
            if (!is_wanted_()) co_return fail(Error::stopped());
            SEALANE_CO_TRY(const auto found, co_await batches.next());
            if (!found) break;
            if (!belongs(*found, found->position != position, next_base)) continue;
            const kafka::RecordBatchView batch = found->batch.view();
            if (found->position != position) {
                found_.gaps.push_back(
                    {LogGap::Place::kInSegment,
                     found_.end,
                     batch.base_offset(),
                     base,
                     position,
                     found->position,
                     size,
                     batch.leader_epoch()}
                );
            }
            if (batch.leader_epoch() > found_.epochs.latest())
                found_.epochs.assign(batch.leader_epoch(), batch.base_offset());
            note_checkpoints_inside(batch);
            position = found->position + batch.size();
            found_.end = batch.next_offset();
        }
        const bool is_last = next_base == kNoOffset;
        const Offset to = is_last ? needed_end_ : next_base;
        if (found_.end < to || position < size) {
            const auto place = is_last ? LogGap::Place::kAtEnd : LogGap::Place::kAfterSegment;
            found_.gaps.push_back({place, found_.end, to, base, position, size, size});
        }
        co_return Status{};
    }

    runtime::FileSystem& files_;
    ClosedLog log_;
    std::function<bool()> is_wanted_;
    LogSurvey found_;
    Offset needed_end_{0};
    Offset epochs_saved_to_{0};
};

}  // namespace

Task<Result<LogSurvey>> survey_log(
    runtime::FileSystem& files,
    ClosedLog log,
    std::function<bool()> is_wanted,
    std::set<Offset> only
) {
    Surveyor surveyor(files, std::move(log), std::move(is_wanted));
    co_return co_await surveyor.run(std::move(only));
}

}  // namespace sealane::broker
