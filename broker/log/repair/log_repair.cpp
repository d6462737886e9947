#include "broker/log/repair/log_repair.hpp"

#include "broker/log/journal/journal_marker.hpp"
#include "broker/log/segment/segment_name.hpp"
#include "common/base/coverage_marks.hpp"
#include "common/base/crc32c.hpp"
#include "common/base/mutants.hpp"
#include "common/base/text.hpp"
#include "common/kafka/records/batch_cursor.hpp"
#include "common/kafka/records/batch_patch.hpp"
#include "common/kafka/records/control_record.hpp"

#include <algorithm>
#include <array>

namespace sealane::broker {

using runtime::Task;

namespace {

// A batch without records, timestamps or producer.
BufferSlice empty_batch(Offset from, Offset to, LeaderEpoch epoch) {
    namespace at = kafka::batch_layout;
    std::array<std::byte, at::kHeaderSize> header{};
    std::fill(&header[at::kBaseTimestamp], &header[at::kRecordCount], std::byte{0xff});
    store_be(&header[at::kLength], at::kMinLength);
    header[at::kMagic] = std::byte{kafka::kBatchMagic};
    store_be(&header[at::kLastOffsetDelta], static_cast<std::int32_t>(to - from - 1));
    store_be(&header[at::kCrc], crc32c(ByteView(header).subspan(at::kChecksummed)));
    kafka::assign_offsets(header, from, epoch);
    return BufferSlice::copy_of(ByteView(header));
}

// The part of [from, to) that belongs to the epoch of `from`.
EpochRange first_epoch_range(const EpochCache& epochs, Offset from, Offset to) {
    const auto next =
        std::ranges::upper_bound(epochs.entries(), from, std::ranges::less{}, &EpochStart::start);
    return {
        epochs.epoch_at(from), from, next == epochs.entries().end() ? to : std::min(to, next->start)
    };
}

Result<kafka::RecordBatch> marker_batch(
    Offset offset, LeaderEpoch epoch, const LostMarkers::Marker& marker
) {
    return kafka::build_transaction_marker(
        {.base_offset = offset,
         .leader_epoch = epoch,
         .producer_id = marker.producer,
         .producer_epoch = marker.epoch},
        marker.commits ? kafka::ControlType::kCommit : kafka::ControlType::kAbort,
        marker.time,
        0
    );
}

}  // namespace

// A follower saves an epoch only after its first batch, and that batch may be the damaged one.
Task<Result<LogRepair::Offer>> LogRepair::ask(LogGap gap, EpochRange range) {
    if (gap.next_epoch > range.epoch) {
        SEALANE_CO_TRY(Offer newer, co_await source_({gap.next_epoch, range.from, range.to}));
        const auto first = kafka::RecordBatchView::parse(newer.batches.view());
        if (first && first->base_offset() <= range.from) co_return newer;
        if (first) range.to = first->base_offset();
    }
    co_return co_await source_(range);
}

Task<Status> LogRepair::pad(SegmentWriter& writer, Offset from, Offset to) {
    for (; from < to && markers_.contains(from); from = from + 1) {
        SEALANE_CO_TRY(
            const auto marker, marker_batch(from, survey_.epochs.epoch_at(from), markers_.at(from))
        );
        SEALANE_CO_CHECK(co_await writer.append(from, marker.bytes()));
    }
    if (from == to) co_return Status{};
    co_return co_await writer.append(from, empty_batch(from, to, survey_.epochs.epoch_at(to - 1)));
}

LogRepair::Visitor LogRepair::writing_to(SegmentWriter& writer, const LogGap& gap) {
    return {
        .batch = [&writer, &gap](kafka::RecordBatch batch) -> Task<Status> {
            if (writer.is_full() && gap.place != LogGap::Place::kInSegment)
                SEALANE_CO_CHECK(co_await writer.finish());
            co_return co_await writer.append(batch->base_offset(), batch.bytes());
        },
        .hole =
            [this, &writer, &gap](Offset from, Offset to) {
                const bool ends_log = gap.place == LogGap::Place::kAtEnd && to == gap.to;
                return pad(writer, from, ends_log && !markers_.contains(from) ? from : to);
            },
    };
}

Task<Result<LogRepair::Filled>> LogRepair::fill(LogGap gap, Visitor visitor) {
    Filled filled{.end = gap.segment == kNoOffset ? kNoOffset : gap.from};
    const auto visits_hole_before = [&](Offset offset) {
        return visitor.hole && filled.end != kNoOffset && filled.end < offset;
    };
    Offset next = std::max(gap.from, survey_.bounds.local_start);
    while (next < gap.to) {
        const EpochRange range = first_epoch_range(survey_.epochs, next, gap.to);
        SEALANE_CO_TRY(const Offer offer, co_await ask(gap, range));
        SEALANE_CO_TRY(
            const auto batches, kafka::split_batches(offer.batches, kafka::Truncation::kIsError)
        );
        const auto skip_to = [&](Offset offset) {
            // Records that are gone from the start of every replica were deleted, not lost.
            const bool was_deleted = gap.place == LogGap::Place::kBeforeSegments &&
                                     filled.end == kNoOffset && offer.is_final;
            if (offset > next && !was_deleted) filled.missing += offset - next;
            next = std::max(next, offset);
        };
        const Offset asked = next;
        for (const kafka::RecordBatch& batch : batches) {
            SEALANE_CO_CHECK(batch->check_crc());
            if (batch->base_offset() < filled.end || batch->next_offset() <= next ||
                batch->next_offset() > gap.to)
                continue;
            if (batch->record_count() == 0) SEALANE_MARK("repair-passes-earlier-gap");
            skip_to(batch->base_offset());
            if (visits_hole_before(batch->base_offset()))
                SEALANE_CO_CHECK(co_await visitor.hole(filled.end, batch->base_offset()));
            if (visitor.batch) SEALANE_CO_CHECK(co_await visitor.batch(batch));
            // Without a known epoch, any batch is offered. It proves that these offsets were not
            // deleted, but not that this log held the same records.
            if (batch->leader_epoch() != range.epoch && batch->leader_epoch() != gap.next_epoch)
                filled.missing += batch->next_offset() - next;
            filled.bytes += batch.size();
            next = filled.end = batch->next_offset();
        }
        if (next == asked) skip_to(range.to);
    }
    if (visits_hole_before(gap.to)) SEALANE_CO_CHECK(co_await visitor.hole(filled.end, gap.to));
    co_return filled;
}

// Replicas compact independently. Batches from another stage of compaction could bring back a
// record whose tombstone or abort marker is gone here, so they must have the size of the damage.
bool LogRepair::is_exact(const LogGap& gap, const Filled& filled) const {
    const bool is_compacted =
        std::max(gap.from, survey_.bounds.local_start) < survey_.bounds.rewritten_to;
    if (!is_compacted || filled.bytes == 0) return filled.missing == 0;
    const bool is_bounded = gap.place == LogGap::Place::kInSegment || filled.end == gap.to;
    return is_bounded && filled.bytes == gap.end - gap.begin;
}

Task<Result<LogRepair::Prospect>> LogRepair::assess() {
    Prospect prospect{.end = survey_.end, .is_complete = survey_.exists};
    for (const LogGap& gap : survey_.gaps) {
        SEALANE_CO_TRY(const Filled filled, co_await fill(gap, {}));
        prospect.end = std::max(prospect.end, filled.end);
        if (is_exact(gap, filled)) continue;
        prospect.is_complete = false;
        const std::int64_t beyond_end =
            gap.place == LogGap::Place::kAtEnd ? gap.to - prospect.end : 0;
        prospect.unreadable += std::max<std::int64_t>(filled.missing - beyond_end, 0);
    }
    co_return prospect;
}

Task<Status> LogRepair::rewrite(std::span<const LogGap> gaps, Loss loss, SetAsideStore& store) {
    const Offset base = gaps.front().segment;
    SegmentWriter writer(files_, log_.directory);
    std::string old;
    if (base != kNoOffset) {
        old = concat(log_.directory, "/", segment_file_name(base, kLogSuffix));
        SEALANE_CO_CHECK(co_await writer.append(base, {}));
    }
    std::string unreadable;
    std::uint64_t position = 0;
    for (const LogGap& gap : gaps) {
        SEALANE_CO_CHECK(co_await writer.append_file(base, old, position, gap.begin));
        position = gap.end;
        SEALANE_CO_TRY(const Filled filled, co_await fill(gap, writing_to(writer, gap)));
        if (is_exact(gap, filled)) continue;
        const std::string offsets = concat(
            "offsets ", gap.from.value, " to ", gap.to.value - 1, " of ", log_.partition.to_string()
        );
        if (loss == Loss::kRefused)
            co_return fail(ErrorCode::kReplicaNotAvailable, "no replica supplies " + offsets);
        const SetAsideReason reason{
            SetAsideKind::kLost,
            "the damaged bytes of " + offsets + ", which no replica could supply in full"
        };
        const auto write = [&](SegmentWriter& aside) {
            return aside.append_file(gap.from, old, gap.begin, gap.end);
        };
        const Status saved = co_await store.save(log_.partition, reason, write);
        if (saved) continue;
        if (saved.error().code() != ErrorCode::kIo || old.empty()) co_return saved;
        unreadable += (unreadable.empty() ? "" : ", ") + offsets;
    }
    SEALANE_CO_CHECK(co_await writer.append_file(base, old, position, gaps.front().segment_size));
    // The read error may pass, so the file itself is kept.
    if (!unreadable.empty()) {
        const SetAsideReason reason{
            SetAsideKind::kLost, "a segment whose " + unreadable + " could not be read"
        };
        SEALANE_CO_CHECK(co_await store.move_file_in(log_.partition, reason, old));
    }
    co_return co_await writer.finish();
}

// The limit makes the next opening check and index the log from the first rewritten segment on. It
// is written last, because that opening would truncate at any gap that was left.
Task<Status> LogRepair::write_text_files() {
    LogBounds bounds = survey_.bounds;
    SEALANE_CO_TRY(const auto bases, co_await list_segments(files_, log_.directory));
    if (!bases.empty()) bounds.local_start = std::max(bounds.local_start, bases.front());
    if (!survey_.exists || !survey_.gaps.empty()) {
        const Offset first =
            std::max(survey_.exists ? survey_.gaps.front().segment : kNoOffset, Offset(0));
        if (bounds.recovery_point_limit == kNoOffset || first < bounds.recovery_point_limit)
            bounds.recovery_point_limit = first;
    }
    const auto replace = [this](std::string_view name, const std::string& text) {
        return runtime::write_file_atomically(
            files_, concat(log_.directory, "/", name), BufferSlice::copy_of(text)
        );
    };
    SEALANE_CO_CHECK(co_await replace(
        kMetadataFile, encode_partition_metadata({log_.topic_id, log_.partition.partition})
    ));
    co_return co_await replace(
        kBoundsFile, encode_log_bounds(bounds, {log_.topic_id, log_.partition.partition})
    );
}

Task<Status> LogRepair::apply(Loss loss, SetAsideStore& store, std::vector<LogState*> states) {
    if (!survey_.exists) {
        SEALANE_ASSERT(loss == Loss::kAccepted);
        SEALANE_CO_CHECK(co_await files_.make_directories(log_.directory));
        SEALANE_CO_CHECK(
            co_await files_.sync_directory(log_.directory.substr(0, log_.directory.rfind('/')))
        );
    }
    SEALANE_CO_CHECK(co_await remove_journal_markers(files_, log_.directory));
    if (!survey_.gaps.empty() && loss == Loss::kAccepted) {
        SEALANE_CO_CHECK(co_await plan_markers(store, std::move(states)));
        // This replica must derive the same transactions as one that copies the repaired log.
        // With a tier, both begin with the transactions that are open at the local start.
        const LogBounds& bounds = survey_.bounds;
        const bool has_tiered_part = bounds.log_start() < bounds.local_start;
        SEALANE_CO_CHECK(
            co_await remove_snapshots_above(has_tiered_part ? bounds.local_start : kNoOffset)
        );
    } else if (snapshots_trusted_from() > Offset(0)) {
        SEALANE_MARK("first-segments-repaired");
        if (!SEALANE_MUTANT("repair-forgets-aborts"))
            SEALANE_CO_CHECK(co_await remove_snapshots_above(survey_.gaps.front().from));
    }
    for (auto first = survey_.gaps.cbegin(); first != survey_.gaps.cend();) {
        const auto last = std::find_if(first, survey_.gaps.cend(), [first](const LogGap& gap) {
            return gap.segment != first->segment;
        });
        SEALANE_CO_CHECK(co_await rewrite({first, last}, loss, store));
        first = last;
    }
    co_return co_await write_text_files();
}

}  // namespace sealane::broker
