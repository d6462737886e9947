// Re-reading what nobody reads: all segments, their checksums, and that every batch is the one
// that its digest entry was made for.

#include "broker/log/log_inner.hpp"
#include "broker/log/segment/checked_stream.hpp"
#include "broker/log/segment/copy_bytes.hpp"
#include "common/base/coverage_marks.hpp"
#include "common/base/mutants.hpp"
#include "common/runtime/page_cache.hpp"

#include <deque>

namespace sealane::broker {

using runtime::Task;

namespace {

// The parts of a file that were not in the page cache when a scrub came to it. They are noted
// beforehand, because readahead makes the next part look cached.
class ColdParts {
 public:
    ColdParts(std::shared_ptr<runtime::File> file, std::uint64_t size) : file_(std::move(file)) {
        for (std::uint64_t at = 0; at < size; at += kPartBytes) {
            const std::uint64_t end = std::min(at + kPartBytes, size);
            if (file_->stretch(end - 1, 1) == nullptr) parts_.push_back({at, end});
        }
    }
    void drop_below(std::uint64_t position) {
        for (; !parts_.empty() && parts_.front().end <= position; parts_.pop_front())
            runtime::drop_cached_pages(*file_, parts_.front().begin, kPartBytes);
    }

 private:
    static constexpr std::uint64_t kPartBytes = 4U << 20U;
    std::shared_ptr<runtime::File> file_;
    std::deque<ByteRange> parts_;
};

// Without a digest entry for `from`, the stream starts at the segment's first batch.
Task<Result<CheckedStream>> checked_stream_from(
    const SegmentFiles& files, SegmentPtr segment, Uuid topic_id, Offset from
) {
    if (from > segment->base) {
        SEALANE_CO_TRY(auto digest, co_await digest_from(files, *segment, topic_id, from));
        SEALANE_CO_TRY(const auto entry, co_await digest.next());
        if (entry && entry->position < segment->size)
            co_return co_await CheckedStream::open_at(
                files, segment, topic_id, entry->position, from
            );
    }
    co_return co_await CheckedStream::open(files, segment, topic_id);
}

}  // namespace

Task<Status> PartitionLog::Inner::scrub_segment(
    SegmentPtr segment, ScrubRange& range, const LogPace& pace, std::uint64_t& total
) {
    const bool is_sealed = segment != segments.back();
    const Offset goal = std::min(range.end, end_of(segment_index(segment->base)));
    SEALANE_CO_TRY(auto file, co_await files.log(*segment));
    // Dropping pages that are not written yet would start their write-back on the event loop.
    ColdParts cold(std::move(file), is_sealed ? segment->size : segment->synced_size);
    SEALANE_CO_TRY(
        auto stream, co_await checked_stream_from(files, segment, opening.topic_id, range.next)
    );
    std::uint64_t paced = stream.position();
    for (bool has_ended = false; !has_ended;) {
        SEALANE_CO_TRY(const auto batch, co_await stream.next());
        if (segment->dropped || closed) break;
        if (!batch && is_sealed && range.next < goal) {
            co_return fail(
                ErrorCode::kCorrupt,
                files.directory() + ": no segment holds offset " + std::to_string(range.next.value)
            );
        }
        range.next = batch ? std::clamp(batch->view().next_offset(), range.next, goal) : goal;
        has_ended = !batch;
        if (!has_ended && stream.position() - paced < kScrubStep) continue;
        cold.drop_below(stream.position());
        const std::uint64_t read = stream.position() - std::exchange(paced, stream.position());
        total += read;
        if (!co_await pace(read)) co_return fail(Error::stopped());
        has_ended = has_ended || range.next >= range.end;
    }
    co_return Status{};
}

Task<Result<std::uint64_t>> PartitionLog::Inner::scrub(ScrubRange& range, LogPace pace) {
    std::uint64_t total = 0;
    for (;;) {
        if (swapping) SEALANE_MARK("scrub-while-segments-change");
        if (!SEALANE_MUTANT("scrub-during-truncation")) co_await wait_swapped();
        if (closed || offline) break;
        range = {std::max(range.next, local_start), std::min(range.end, end)};
        if (range.next >= range.end) break;
        const SegmentPtr segment = segments[segment_index(range.next)];
        const std::uint64_t cuts_before = cuts;
        const Status read = co_await scrub_segment(segment, range, pace, total);
        if (closed || (!read && read.error().is_stopped())) break;
        // After a truncation or a cleaning, the next attempt reads what is there now.
        const bool has_changed = cuts != cuts_before || segment->dropped;
        if (has_changed && !co_await pace(0)) break;
        if (read || has_changed) continue;
        suspect_segments.insert(segment->base);
        co_return fail(read.error());
    }
    co_return total;
}

Task<Result<std::uint64_t>> PartitionLog::scrub(ScrubRange& range, LogPace pace) {
    const Inner::Use use(*inner_);
    co_return co_await inner_->on_owner(inner_->scrub(range, std::move(pace)));
}

Task<Result<std::uint64_t>> PartitionLog::scrub(LogPace pace) {
    ScrubRange all;
    co_return co_await scrub(all, std::move(pace));
}

const std::set<Offset>& PartitionLog::suspect_segments() const {
    return inner_->suspect_segments;
}

}  // namespace sealane::broker
