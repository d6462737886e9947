// Finding records by time, and digests of ranges.

#include "broker/log/log_inner.hpp"
#include "broker/log/segment/segment_queries.hpp"

namespace sealane::broker {

using runtime::Task;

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
        SEALANE_CO_TRY(
            const auto found,
            co_await first_record_since(
                shared.world.waits(), files, segment, at, {local_start, limit}
            )
        );
        if (found) co_return found;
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
        SEALANE_CO_TRY(const WallTime own, co_await largest_time_from(files, segment, local_start));
        latest = std::max(latest, own);
    }
    co_return latest;
}

Task<Result<RangeDigest>> PartitionLog::Inner::digest_of_range(
    Offset from, Offset to, RangeDigest digest
) {
    SEALANE_CO_CHECK(check_usable());
    // The last entries are in memory until saved. The caller holds the turn.
    SEALANE_CO_CHECK(co_await files.save_indexes(active()));
    if (from >= std::min(to, end)) co_return digest;
    for (std::size_t i = segment_index(from); i < segments.size(); ++i) {
        if (segments[i]->base >= to) break;
        SEALANE_CO_CHECK(
            co_await add_to_digest(files, segments[i], opening.topic_id, {from, to}, digest)
        );
    }
    co_return digest;
}

}  // namespace sealane::broker
