// How old a segment is: by its records, and where they have no times, by its file.

#include "broker/log/segment/batch_stream.hpp"
#include "broker/log/segment/batch_time.hpp"
#include "broker/log/segment/segment.hpp"
#include "broker/log/segment/segment_name.hpp"
#include "common/base/endian.hpp"
#include "common/runtime/file_time.hpp"

namespace sealane::broker {

using runtime::OpenMode;
using runtime::Task;

Task<Status> SegmentFiles::load_max_timestamp(Segment& segment, Offset end) const {
    if (segment.max_timestamp_known) co_return Status{};
    auto file =
        co_await cache_->files().open(path(segment.base, kTimeIndexSuffix), OpenMode::kRead);
    if (file) {
        SEALANE_CO_TRY(const std::uint64_t size, (*file)->size());
        if (size >= TimeIndex::kEntrySize) {
            const std::uint64_t last = size / TimeIndex::kEntrySize - 1;
            SEALANE_CO_TRY(
                const BufferSlice entry,
                co_await (*file)->read_at(last * TimeIndex::kEntrySize, TimeIndex::kEntrySize)
            );
            if (entry.size() == TimeIndex::kEntrySize) {
                note_time(
                    segment,
                    WallTime{load_be<std::int64_t>(entry.data())},
                    segment.base + load_be<std::uint32_t>(entry.data() + 8)
                );
            }
        }
    }
    // The index has no checksum, and retention on all replicas follows from the leader's. So the
    // batch that it names is read too. An index that an older version wrote also knows nothing of
    // batches that hide their times. The last ones tell how far the segment reaches.
    const Offset indexed_end = segment.max_timestamp_offset + 1;
    if (indexed_end > segment.base && indexed_end < end)
        SEALANE_CO_CHECK(co_await look_at_end(segment, indexed_end));
    SEALANE_CO_CHECK(co_await look_at_end(segment, end));
    segment.max_timestamp_known = true;
    co_return Status{};
}

Task<Status> SegmentFiles::look_at_end(Segment& segment, Offset end) const {
    SEALANE_CO_TRY(const std::uint32_t position, co_await floor_position(segment, end - 1));
    SEALANE_CO_TRY(const auto file, co_await log(segment));
    BatchStream stream(file, position, segment.size, CrcCheck::kNo);
    for (;;) {
        const auto batch = co_await stream.next();
        // Whoever reads the records says what is wrong with them.
        if (!batch && batch.error().code() == ErrorCode::kCorrupt) co_return Status{};
        SEALANE_CO_CHECK(batch);
        if (!*batch) co_return Status{};
        note_time(segment, latest_time((*batch)->view()), (*batch)->view().last_offset());
        if ((*batch)->view().next_offset() >= end) co_return Status{};
    }
}

void SegmentFiles::note_time(Segment& segment, WallTime time, Offset last_offset) {
    if (time <= segment.max_timestamp) return;
    segment.max_timestamp = time;
    segment.max_timestamp_offset = last_offset;
}

Task<Result<WallTime>> SegmentFiles::last_written(Segment& segment) const {
    SEALANE_CO_TRY(const auto file, co_await log(segment));
    co_return runtime::time_of(*file).modified();
}

Task<Result<WallTime>> SegmentFiles::newest_time(Segment& segment, Offset end) const {
    SEALANE_CO_CHECK(co_await load_max_timestamp(segment, end));
    if (segment.max_timestamp.ms >= 0) co_return segment.max_timestamp;
    co_return co_await last_written(segment);
}

}  // namespace sealane::broker
