#include "broker/log/segment/segment_queries.hpp"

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

}  // namespace

Task<Result<std::optional<TimestampOffset>>> first_record_since(
    runtime::WaitQueue& waits,
    const SegmentFiles& files,
    std::shared_ptr<Segment> segment,
    WallTime at,
    OffsetRange range
) {
    SEALANE_CO_TRY(const Offset floor, co_await files.floor_offset(*segment, at));
    SEALANE_CO_TRY(
        const std::uint32_t position,
        co_await files.floor_position(*segment, std::max(floor, range.from))
    );
    SEALANE_CO_TRY(const auto file, co_await files.log(*segment));
    BatchStream stream(file, position, segment->size, CrcCheck::kYes);
    for (;;) {
        SEALANE_CO_TRY(const auto batch, co_await stream.next());
        if (!batch || batch->view().base_offset() >= range.to) co_return std::nullopt;
        if (batch->view().last_offset() < range.from) continue;
        const bool hidden = hides_times(batch->view());
        if (batch->view().max_timestamp() < at && !hidden) continue;
        // The index knows nothing of these: there may be many to look into.
        if (hidden) co_await waits.give_way();
        SEALANE_CO_TRY(const auto found, first_record_at(*batch, at, range.from));
        if (found && found->offset >= range.to) co_return std::nullopt;
        if (found) co_return found;
    }
}

Task<Result<WallTime>> largest_time_from(
    const SegmentFiles& files, std::shared_ptr<Segment> segment, Offset from
) {
    SEALANE_CO_TRY(const auto file, co_await files.log(*segment));
    BatchStream stream(file, 0, segment->size, CrcCheck::kNo);
    WallTime latest;
    for (;;) {
        SEALANE_CO_TRY(const auto batch, co_await stream.next());
        if (!batch) co_return latest;
        if (batch->view().record_count() > 0 && batch->view().last_offset() >= from)
            latest = std::max(latest, latest_time(batch->view()));
    }
}

void add_to_digest(RangeDigest& digest, const BatchFacts& batch) {
    digest.hash = chain(digest.hash, Uuid{}, batch);
    ++digest.batches;
    digest.bytes += batch.length;
    if (digest.first_offset == kNoOffset) digest.first_offset = batch.base_offset;
    digest.next_offset = batch.last_offset + 1;
}

// Replicas and rejoins give up records whose digests differ. So where the digest file is damaged or
// incomplete, the batches are read instead.
Task<Status> add_to_digest(
    const SegmentFiles& files,
    std::shared_ptr<Segment> segment,
    Uuid topic_id,
    OffsetRange range,
    RangeDigest& digest
) {
    const auto [from, to] = range;
    SEALANE_CO_TRY(auto entries, co_await digest_from(files, *segment, topic_id, from));
    std::uint32_t position = 0;
    for (;;) {
        auto batch = entries.next_loaded();
        if (!batch) {
            SEALANE_CO_TRY(batch, co_await entries.next());
        }
        if (!batch) break;
        if (batch->last_offset >= to) co_return Status{};
        if (batch->base_offset >= from) add_to_digest(digest, *batch);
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
            add_to_digest(digest, BatchFacts::of(batch->view(), 0));
    }
}

}  // namespace sealane::broker
