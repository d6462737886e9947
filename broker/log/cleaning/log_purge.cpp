// Keeps the purge offset and the list of aborted transactions in step with the tombstones and
// markers that compaction removes.

#include "broker/log/cleaning/log_cleaning.hpp"
#include "broker/log/segment/batch_stream.hpp"
#include "common/kafka/records/purge_offset.hpp"

#include <algorithm>

namespace sealane::broker {

using runtime::Task;

namespace {

constexpr std::int64_t kOffsetsWorthASeek = 256;
constexpr std::uint64_t kBytesWorthASeek = 512U << 10U;

// An offset index has no checksum, so a position from it has to be confirmed.
Task<bool> begins_at_or_before(BatchStream stream, Offset offset) {
    const auto first = co_await stream.next();
    if (!first || !*first) co_return false;
    co_return (*first)->view().base_offset() <= offset;
}

}  // namespace

Task<Status> PartitionLog::Inner::save_purges(Cleaning& work) {
    const Purges purges = work.cleaner->take_purges();
    const auto hold = copy_in_progress.hold(shared.world.now());
    if (hold && hold->from < purges.end) co_return fail(Error::stopped());
    LogBounds next = bounds;
    next.purged_to =
        std::max(bounds.purged_to, next_purge_offset(work.purged_before, purges, work.mapped_to));
    co_return co_await save_bounds(next);
}

Task<Status> PartitionLog::Inner::follow_purges(Offset source_purged_to) {
    const auto turn = co_await turns.take();
    SEALANE_CO_CHECK(check_usable());
    if (!kafka::has_missed_purge(end, bounds.purged_to, source_purged_to)) co_return Status{};
    if (end > log_start || std::ranges::any_of(opening.states, &LogState::has_open_transaction)) {
        co_return fail(
            ErrorCode::kOffsetOutOfRange,
            "this copy ends at offset " + std::to_string(end.value) +
                ", and compaction has removed tombstones or transaction markers up to offset " +
                std::to_string(source_purged_to.value) + " before it got them"
        );
    }
    LogBounds next = bounds;
    next.purged_to = source_purged_to;
    co_return co_await save_bounds(next);
}

// A consumer skips a producer's records from the start of a listed transaction to its abort marker.
// Without the marker it would skip the committed ones too. A snapshot may be older than the last
// cleaning, so the log decides which of its aborted transactions still exist.
Task<Status> PartitionLog::Inner::forget_purged_aborts(LogState& state) {
    for (std::size_t i = 0; i < segments.size() && segments[i]->base < rewritten_to; ++i) {
        std::vector<AbortedRange> aborted;
        if (const auto scan = state.find_aborted(segments[i]->base, end_of(i), aborted))
            state.history()->scan_recent(*scan);
        std::vector<Offset> markers;
        for (const AbortedRange& one : aborted)
            if (one.last < end_of(i)) markers.push_back(one.last);
        if (markers.empty()) continue;
        SEALANE_CO_TRY(const auto purged, co_await find_purged(segments[i], std::move(markers)));
        state.history()->forget(purged);
    }
    co_return Status{};
}

Task<Result<std::vector<Offset>>> PartitionLog::Inner::find_purged(
    SegmentPtr segment, std::vector<Offset> markers
) {
    SEALANE_CO_TRY(const auto file, co_await files.log(*segment));
    std::vector<Offset> purged;
    BatchStream stream(file, 0, segment->size, CrcCheck::kYes);
    std::optional<kafka::RecordBatch> batch;
    Offset read_to = segment->base;
    for (const Offset marker : markers) {
        if (marker - read_to > kOffsetsWorthASeek) {
            SEALANE_CO_TRY(const auto position, co_await files.floor_position(*segment, marker));
            const BatchStream ahead(file, position, segment->size, CrcCheck::kYes);
            const bool is_far = position > stream.position() + kBytesWorthASeek;
            if (is_far && co_await begins_at_or_before(ahead, marker)) stream = ahead;
        }
        while (read_to <= marker) {
            auto next = co_await stream.next();
            if (!next && next.error().code() != ErrorCode::kCorrupt) co_return fail(next.error());
            // Damage proves no purge. Reads and the scrubber report it.
            if (!next || !*next) co_return purged;
            batch = *std::move(next);
            read_to = batch->view().next_offset();
        }
        if (batch->view().base_offset() != marker || batch->view().record_count() == 0)
            purged.push_back(marker);
    }
    co_return purged;
}

Offset PartitionLog::purged_to() const {
    return inner_->bounds.purged_to;
}

Task<Status> PartitionLog::follow_purges(Offset source_purged_to) {
    if (source_purged_to <= purged_to()) co_return Status{};
    const Inner::Use use(*inner_);
    co_return co_await inner_->follow_purges(source_purged_to);
}

void PartitionLog::note_copy_read(Offset from) {
    if (from >= inner_->local_start && from < rewritten_end())
        inner_->copy_in_progress.on_read(inner_->shared.world.now(), from);
}

}  // namespace sealane::broker
