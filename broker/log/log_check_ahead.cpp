// Checking ahead: while a reader that is catching up digests one answer, the batches of the next
// are fetched from the disk and checked, piece by piece and without being kept. When they are asked
// for, they go out as a stretch.

#include "broker/log/checked_stream.hpp"
#include "broker/log/log_inner.hpp"

namespace sealane::broker {

using runtime::Task;

void PartitionLog::Inner::start_checking_ahead(const SegmentPtr& segment, const LogRead& next) {
    if (closed || checking_ahead != kNoOffset || next.max_bytes < kWorthAStretch) return;
    if (next.from >= next.up_to || tail.find(next.from) != nullptr) return;
    const auto begin = known_position(*segment, next.from);
    if (!begin || segment->size < *begin + kWorthAStretch || !segment->log_file.is_open()) return;
    const VerifiedRun::End anywhere{.position = UINT32_MAX, .next = UINT32_MAX};
    if (segment->log_file.verified().find(*begin, anywhere)) return;
    checking_ahead = next.from;
    tasks.spawn_on(shared.owner, [this, segment, next, begin = *begin]() -> Task<void> {
        // What is wrong there, the reader's own read finds again and reports.
        (void)co_await check_ahead(segment, next, begin);
        checking_ahead = kNoOffset;
        changed.notify_all();
    });
}

// Gives up as soon as the segment changes: an append could hide another process's write.
Task<Status> PartitionLog::Inner::check_ahead(
    SegmentPtr segment, LogRead request, std::uint32_t begin
) {
    const auto has_changed = [this, &segment, cuts_before = cuts, size = segment->size] {
        return closed || cuts != cuts_before || segment->dropped || segment->size != size;
    };
    co_await shared.world.waits().give_way();  // to the answer that is on its way
    if (has_changed()) co_return Status{};
    SEALANE_CO_TRY(const auto file, co_await files.log(*segment));
    const runtime::FileStamp before = file->stamp();
    SEALANE_CO_TRY(
        auto stream,
        co_await CheckedStream::open_at(files, segment, opening.topic_id, begin, request.from)
    );
    VerifiedRun found(begin);
    std::uint32_t gave_way_at = begin;
    for (Offset next = request.from; next < request.up_to;) {
        SEALANE_CO_TRY(const auto batch, co_await stream.next());
        if (has_changed()) co_return Status{};
        const auto position = static_cast<std::uint32_t>(stream.position());
        if (!batch || position - begin > request.max_bytes) break;
        const kafka::RecordBatchView& view = batch->view();
        if (view.base_offset() < next || view.last_offset() >= end) break;
        next = view.next_offset();
        found.add({position, static_cast<std::uint32_t>(next - segment->base)});
        // The next one is taken to be as large.
        if (position - begin + view.size() > request.max_bytes) break;
        if (position - gave_way_at < kWorthAStretch) continue;
        gave_way_at = position;
        co_await shared.world.waits().give_way();
    }
    if (!has_changed() && note_verified(*segment, std::move(found), before, file->stamp()))
        segment->log_file.verified().expect_reader();
    co_return Status{};
}

}  // namespace sealane::broker
