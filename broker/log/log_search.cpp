// Finding records by time, and digests of ranges.

#include "broker/log/log_inner.hpp"
#include "broker/log/segment/batch_stream.hpp"
#include "broker/log/segment/batch_time.hpp"
#include "broker/log/segment/checked_stream.hpp"
#include "common/kafka/records/record_reader.hpp"

namespace sealane::broker {

using runtime::Task;

namespace {

// The first record of `batch` that is not below `from` and has at least this timestamp.
Result<std::optional<TimestampOffset>> first_record_at(
    const kafka::RecordBatch& batch, WallTime at, Offset from
) {
    SEALANE_TRY(auto reader, kafka::RecordReader::open(batch));
    for (;;) {
        SEALANE_TRY(const auto record, reader.next());
        if (!record) return std::nullopt;
        if (record->offset < from || record->timestamp < at) continue;
        return TimestampOffset{record->offset, record->timestamp, batch->leader_epoch()};
    }
}

void add_batch(RangeDigest& digest, const BatchFacts& batch) {
    digest.hash = chain(digest.hash, Uuid{}, batch);
    ++digest.batches;
    digest.bytes += batch.length;
    if (digest.first_offset == kNoOffset) digest.first_offset = batch.base_offset;
    digest.next_offset = batch.last_offset + 1;
}

}  // namespace

Task<Result<std::optional<TimestampOffset>>> PartitionLog::Inner::offset_for_timestamp(
    WallTime at, Offset up_to
) {
    for (;;) {
        co_await wait_swapped();
        if (closed) co_return fail(Error::stopped());
        const std::uint64_t cuts_before = cuts;
        auto found = co_await search_timestamp(at, up_to);
        if (cuts == cuts_before) co_return found;
    }
}

Task<Result<std::optional<TimestampOffset>>> PartitionLog::Inner::search_timestamp(
    WallTime at, Offset up_to
) {
    const std::vector<SegmentPtr> now = segments;
    const Offset limit = std::min(up_to, end);
    for (std::size_t i = 0; i < now.size(); ++i) {
        const SegmentPtr segment = now[i];
        if (segment->base >= limit) break;
        const Offset segment_end = i + 1 < now.size() ? now[i + 1]->base : end;
        SEALANE_CO_CHECK(co_await files.load_max_timestamp(*segment, segment_end));
        if (segment->max_timestamp < at) continue;
        SEALANE_CO_TRY(const Offset floor, co_await files.floor_offset(*segment, at));
        SEALANE_CO_TRY(
            const std::uint32_t position,
            co_await files.floor_position(*segment, std::max(floor, local_start))
        );
        SEALANE_CO_TRY(const auto file, co_await files.log(*segment));
        BatchStream stream(file, position, segment->size, CrcCheck::kYes);
        for (;;) {
            SEALANE_CO_TRY(const auto batch, co_await stream.next());
            if (!batch || batch->view().base_offset() >= limit) break;
            if (batch->view().last_offset() < local_start) continue;
            const bool hidden = hides_times(batch->view());
            if (batch->view().max_timestamp() < at && !hidden) continue;
            // The index knows nothing of these: there may be many to look into.
            if (hidden) co_await shared.world.waits().give_way();
            SEALANE_CO_TRY(const auto found, first_record_at(*batch, at, local_start));
            if (found && found->offset >= limit) co_return std::nullopt;
            if (found) co_return found;
        }
    }
    co_return std::nullopt;
}

Task<Result<std::optional<TimestampOffset>>> PartitionLog::Inner::max_timestamp_record() {
    for (;;) {
        co_await wait_swapped();
        if (closed) co_return fail(Error::stopped());
        const std::uint64_t cuts_before = cuts;
        const auto latest = co_await largest_timestamp();
        if (cuts != cuts_before) continue;
        SEALANE_CO_CHECK(latest);
        if (latest->ms < 0) co_return std::nullopt;
        co_return co_await offset_for_timestamp(*latest, end);
    }
}

// The largest timestamp of any record; -1: none. Batches that compaction has emptied keep theirs.
Task<Result<WallTime>> PartitionLog::Inner::largest_timestamp() {
    std::vector<SegmentPtr> by_time = segments;
    for (std::size_t i = 0; i < by_time.size(); ++i) {
        const Offset segment_end = i + 1 < by_time.size() ? by_time[i + 1]->base : end;
        SEALANE_CO_CHECK(co_await files.load_max_timestamp(*by_time[i], segment_end));
    }
    std::ranges::sort(by_time, std::ranges::greater{}, [](const SegmentPtr& segment) {
        return segment->max_timestamp;
    });
    WallTime latest;
    for (const SegmentPtr& segment : by_time) {
        if (segment->max_timestamp <= latest) break;
        if (segment->max_timestamp_offset >= local_start && segment->base >= rewritten_to) {
            latest = segment->max_timestamp;
            break;
        }
        SEALANE_CO_TRY(const auto file, co_await files.log(*segment));
        BatchStream stream(file, 0, segment->size, CrcCheck::kNo);
        for (;;) {
            SEALANE_CO_TRY(const auto batch, co_await stream.next());
            if (!batch) break;
            if (batch->view().record_count() == 0 || batch->view().last_offset() < local_start) {
                continue;
            }
            latest = std::max(latest, latest_time(batch->view()));
        }
    }
    co_return latest;
}

Task<Result<RangeDigest>> PartitionLog::Inner::digest_of_range(Offset from, Offset to) {
    SEALANE_CO_CHECK(check_usable());
    // The last entries are in memory until saved. The caller holds the turn.
    SEALANE_CO_CHECK(co_await files.save_indexes(active()));
    RangeDigest digest;
    if (from >= std::min(to, end)) co_return digest;
    for (std::size_t i = segment_index(from); i < segments.size(); ++i) {
        if (segments[i]->base >= to) break;
        SEALANE_CO_CHECK(co_await digest_segment(segments[i], from, to, digest));
    }
    co_return digest;
}

// Replicas and rejoins give up records whose digests differ. So where the digest file is damaged or
// incomplete, the batches are read instead.
Task<Status> PartitionLog::Inner::digest_segment(
    SegmentPtr segment, Offset from, Offset to, RangeDigest& digest
) {
    SEALANE_CO_TRY(auto entries, co_await digest_from(files, *segment, opening.topic_id, from));
    std::uint32_t position = 0;
    for (;;) {
        auto batch = entries.next_loaded();
        if (!batch) {
            SEALANE_CO_TRY(batch, co_await entries.next());
        }
        if (!batch) break;
        if (batch->last_offset >= to) co_return Status{};
        if (batch->base_offset >= from) add_batch(digest, *batch);
        position = batch->position + batch->length;
    }
    if (position >= segment->size) co_return Status{};
    if (position == 0) {
        SEALANE_CO_TRY(position, co_await files.floor_position(*segment, from));
    }
    SEALANE_CO_TRY(const auto file, co_await files.log(*segment));
    BatchStream stream(file, position, segment->size, CrcCheck::kYes);
    for (;;) {
        SEALANE_CO_TRY(const auto batch, co_await stream.next());
        if (!batch || batch->view().last_offset() >= to) co_return Status{};
        if (batch->view().base_offset() >= from)
            add_batch(digest, BatchFacts::of(batch->view(), 0));
    }
}

}  // namespace sealane::broker
