// Checking ahead: while a reader that is catching up digests one answer, the batches of the next
// are fetched from the disk and checked, piece by piece and without being kept. When they are asked
// for, they go out as a stretch.
//
// That read is wasted if the file changes or is closed first. So it counts as a debt, and no
// further check starts until it is repaid: in full by bytes that are sent unread, and by a small
// share of the bytes that are read in the ordinary way.

#include "broker/log/log_inner.hpp"
#include "broker/log/segment/read_plan.hpp"

namespace sealane::broker {

using runtime::Task;

void PartitionLog::Inner::start_checking_ahead(const SegmentPtr& segment, const LogRead& next) {
    if (closed || checking_ahead != kNoOffset || next.max_bytes < kWorthAStretch) return;
    if (check_ahead_debt > 0 || next.from >= next.up_to || tail.find(next.from) != nullptr) return;
    const auto begin = known_position(*segment, next.from);
    if (!begin || segment->size < *begin + kWorthAStretch || !segment->log_file.is_open()) return;
    const VerifiedRun::End anywhere{.position = UINT32_MAX, .next = UINT32_MAX};
    if (segment->log_file.verified().find(*begin, anywhere)) return;
    checking_ahead = next.from;
    tasks.spawn_on(shared.owner, [this, segment, next]() -> Task<void> {
        // What is wrong there, the reader's own read finds again and reports.
        (void)co_await check_ahead(segment, next);
        checking_ahead = kNoOffset;
        changed.notify_all();
    });
}

void PartitionLog::Inner::repay_check_ahead(std::size_t bytes) {
    check_ahead_debt -= std::min(check_ahead_debt, bytes);
}

// Gives up as soon as the segment changes: an append could hide another process's write.
Task<Status> PartitionLog::Inner::check_ahead(SegmentPtr segment, LogRead request) {
    const auto has_changed = [this, &segment, cuts_before = cuts, size = segment->size] {
        return closed || cuts != cuts_before || segment->dropped || segment->size != size;
    };
    co_await shared.world.waits().give_way();  // to the answer that is on its way
    if (has_changed()) co_return Status{};
    SEALANE_CO_TRY(const auto file, co_await files.log(*segment));
    const runtime::FileStamp before = file->stamp();
    request.at_least_one = false;  // a batch above the limit is never sent unread
    SEALANE_CO_TRY(
        const ReadPlan plan, co_await plan_read(files, *segment, opening.topic_id, request)
    );
    if (plan.batches.empty()) co_return Status{};
    VerifiedRun found(plan.batches.front().position);
    for (std::span left(plan.batches); !left.empty() && !has_changed();) {
        std::size_t count = 1;
        while (count < left.size() && stored_size(left.first(count + 1)) <= kWorthAStretch) ++count;
        const auto piece = left.first(count);
        left = left.subspan(count);
        check_ahead_debt += stored_size(piece);
        SEALANE_CO_TRY(
            const BufferSlice bytes, co_await file->read_at(found.end(), stored_size(piece))
        );
        SEALANE_CO_CHECK(check_read(files, *segment, bytes.view(), piece, found));
        co_await shared.world.waits().give_way();
    }
    if (!has_changed() && note_verified(*segment, std::move(found), before, file->stamp()))
        segment->log_file.verified().expect_reader();
    co_return Status{};
}

}  // namespace sealane::broker
