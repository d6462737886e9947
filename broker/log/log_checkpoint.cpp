// What a log saves so that recovery may begin later: indexes, snapshots, its recovery point. It
// follows the group commit, and neither that nor appends wait for its syncs.

#include "broker/log/log_inner.hpp"
#include "common/base/mutants.hpp"

#include <algorithm>
#include <ranges>

namespace sealane::broker {

using runtime::Task;

// They are synced oldest first. A log that begins anew has no segment for a moment.
std::size_t PartitionLog::Inner::first_unsynced_indexes() const {
    std::size_t at = segments.empty() ? 0 : segments.size() - 1;
    while (at > 0 && !segments[at - 1]->indexes_synced) --at;
    return at;
}

bool PartitionLog::Inner::has_indexes_to_sync() const {
    const std::size_t at = first_unsynced_indexes();
    return at + 1 < segments.size() && end_of(at) <= segment_synced;
}

void PartitionLog::Inner::kick_saving() {
    if (saving || offline || !(has_indexes_to_sync() || has_snapshot_to_write())) return;
    saving = true;
    tasks.spawn_on(shared.owner, [this] { return run_saving(); });
}

Task<void> PartitionLog::Inner::run_saving() {
    while (!offline) {
        if (has_indexes_to_sync()) {
            const SegmentPtr sealed = segments[first_unsynced_indexes()];
            if (const Status synced = co_await sync_indexes(sealed); !synced) break;
            sealed->indexes_synced = true;
        } else if (has_snapshot_to_write()) {
            co_await write_snapshot();
        } else {
            break;
        }
        const bool is_far_ahead =
            checkpoint_need(opening.limits, bytes_above_checkpoint()) == CheckpointNeed::kNow;
        if (is_far_ahead && opening.ask_for_checkpoint) opening.ask_for_checkpoint();
    }
    saving = false;
    changed.notify_all();
}

// Retention may drop the segment meanwhile: what happens to its files is no failure of the log.
Task<Status> PartitionLog::Inner::sync_indexes(SegmentPtr segment) {
    const Status synced = co_await files.sync_indexes(*segment);
    if (synced || segment->dropped) co_return Status{};
    co_await note_failed_sync(synced.error().in("syncing indexes of " + files.directory()));
    co_return synced;
}

Offset PartitionLog::Inner::recovery_point() const {
    if (SEALANE_MUTANT("early-recovery-point")) return end;
    if (SEALANE_MUTANT("journaled-recovery-point")) return durable;
    const Offset good = std::min(segment_synced, trusted_to);
    const std::size_t at = first_unsynced_indexes();
    return at + 1 < segments.size() ? std::min(good, segments[at]->base) : good;
}

std::uint64_t PartitionLog::Inner::bytes_above_checkpoint() const {
    std::uint64_t bytes = 0;
    for (const SegmentPtr& segment : segments | std::views::reverse) {
        bytes += segment->size;
        const std::int64_t below = checkpointed_point - segment->base;
        if (below < 0) continue;
        if (segment->active == nullptr || below > INT32_MAX) break;
        const std::uint64_t done = segment->active->index.floor(static_cast<std::uint32_t>(below));
        return bytes - std::min(done, segment->size);
    }
    return bytes;
}

Task<Result<Offset>> PartitionLog::Inner::prepare_checkpoint() {
    Offset point;
    std::uint64_t cuts_then = 0;
    SegmentPtr indexed;
    {
        const auto turn = co_await turns.take();
        SEALANE_CO_CHECK(check_usable());
        SEALANE_ASSERT(!checkpointing);
        point = recovery_point();
        cuts_then = cuts;
        if (point > active().base) {
            indexed = segments.back();
            SEALANE_CO_CHECK(co_await files.save_indexes(*indexed));
            SegmentFiles::unload_indexes(*indexed, point);
        }
        SEALANE_CO_CHECK(co_await save_epochs());
        SEALANE_CO_CHECK(co_await save_rewritten());
        checkpointing = indexed != nullptr;
    }
    if (indexed) {
        // Recovery trusts indexes below the point: they must be as durable as the batches.
        const Status synced = co_await sync_indexes(indexed);
        checkpointing = false;
        changed.notify_all();
        SEALANE_CO_CHECK(synced);
    }
    checkpointed_cuts = cuts_then;
    checkpointed_point = point;
    co_return point;
}

Task<Status> PartitionLog::Inner::note_checkpointed() {
    if (checkpointed_point == kNoOffset) co_return Status{};  // it had no part in it
    const auto is_cut = [this] { return cuts != checkpointed_cuts; };
    if (bounds.recovery_point_limit != kNoOffset) {
        const auto turn = co_await turns.take();
        if (closed || offline) co_return Status{};
        // Cut since: the point that was written may be too high.
        if (is_cut()) co_return Status{};
        LogBounds next = bounds;
        next.recovery_point_limit = kNoOffset;
        SEALANE_CO_CHECK(co_await save_bounds(next));
    }
    // Only now: with its limit, an opening would begin below the point, where the cleaner may work.
    if (!is_cut()) written_point = checkpointed_point;
    co_return Status{};
}

}  // namespace sealane::broker
