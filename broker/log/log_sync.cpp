// Syncs of segments: one is in flight, covering every append that ended before it began.

#include "broker/log/directory/disk_space.hpp"
#include "broker/log/journal/journal.hpp"
#include "broker/log/log_inner.hpp"
#include "broker/log/segment/segment_name.hpp"
#include "common/base/mutants.hpp"
#include "common/runtime/urgent_syncs.hpp"

namespace sealane::broker {

using runtime::OpenMode;
using runtime::Task;

Offset PartitionLog::Inner::sync_goal() const {
    const Offset awaited = opening.config.flush == FlushMode::kSynced ? bypassed_end : Offset(0);
    // Sealed segments are synced whatever the mode.
    return std::min(end, std::max({awaited, sync_requested, segments.back()->base}));
}

void PartitionLog::Inner::kick_sync() {
    if (closed || offline || segments.empty()) return;
    kick_saving();
    if (syncing || segment_synced >= sync_goal()) return;
    syncing = true;
    tasks.spawn_on(shared.owner, [this] { return run_sync(); });
}

Task<void> PartitionLog::Inner::run_sync() {
    while (!offline && segment_synced < sync_goal()) {
        if (const auto passed = co_await sync_pass(); !passed)
            co_await note_failed_sync(passed.error());
        kick_saving();
    }
    syncing = false;
    changed.notify_all();
}

Task<void> PartitionLog::Inner::note_failed_sync(Error cause) {
    // Without a descriptor the sync was never attempted, so the kernel has lost nothing.
    // The same holds for a file that was synced, and found deleted.
    const bool may_have_lost_pages =
        cause.code() != ErrorCode::kBusy && cause.code() != ErrorCode::kCorrupt;
    unsynced |= may_have_lost_pages;
    go_offline(std::move(cause));
    if (!may_have_lost_pages) co_return;
    // Whoever opens the log next has to know, unless the machine restarts.
    (void)co_await shared.world.files().open(path(kUnsyncedFile), OpenMode::kCreate);
}

Task<Status> PartitionLog::Inner::sync_pass() {
    // What this pass makes durable is fixed before its first wait; names come first, so that no
    // record is durable in a file that may vanish.
    const bool whole = sync_goal() > segments.back()->base;
    const Offset target = whole ? end : segments.back()->base;
    if (directory_dirty && !SEALANE_MUTANT("unsynced-directory")) {
        directory_dirty = false;
        const auto synced = co_await shared.world.files().sync_directory(files.directory());
        if (!synced) co_return fail(synced.error().in("syncing " + files.directory()));
    }
    const auto first =
        segments.begin() + static_cast<std::ptrdiff_t>(segment_index(segment_synced));
    const std::vector<SegmentPtr> now(first, segments.end());
    // Retention may drop segments meanwhile: what happens to their files is no failure of the log.
    for (const SegmentPtr& segment : now) {
        const bool is_sealed = segment->active == nullptr;
        if (segment->dropped || segment->synced_size >= segment->size || (!is_sealed && !whole))
            continue;
        const std::uint64_t size = segment->size;
        const auto file = co_await files.log(*segment);
        if (!file && segment->dropped) continue;
        SEALANE_CO_CHECK(file);
        ++figures.syncs;
        if (opening.sync_path == SyncPath::kUrgent) runtime::make_syncs_urgent(**file);
        const auto synced = co_await (*file)->sync();
        if (segment->dropped) continue;
        if (!synced && !SEALANE_MUTANT("failed-sync-counts")) {
            co_return fail(synced.error().in("syncing " + files.path(segment->base, kLogSuffix)));
        }
        if ((*file)->stamp().is_deleted)
            SEALANE_CO_CHECK(co_await rescue(co_await segments_without_files()));
        segment->synced_size = size;
        segment->log_file.pin(opening.config.flush == FlushMode::kSynced && size < segment->size);
    }
    segment_synced = std::max(segment_synced, target);
    if (generation) generation->release_below(segment_synced);
    advance_durable();
    co_return Status{};
}

void PartitionLog::Inner::reset_durable(Offset synced) {
    SEALANE_ASSERT(!generation && synced <= end);
    durable = segment_synced = synced;
    note_durable_change();
    bypassed_end = end;
}

void PartitionLog::Inner::advance_durable() {
    const bool has_gap = segment_synced < bypassed_end && !SEALANE_MUTANT("journal-passes-bypass");
    const Offset to = has_gap ? segment_synced : std::max(segment_synced, journaled_end);
    SEALANE_ASSERT(to <= end);
    changed.notify_all();
    if (to <= durable) return;
    durable = to;
    note_durable_change();
    if (listener != nullptr) listener->on_durable(durable);
}

void PartitionLog::Inner::note_durable_change() {
    if (shared.disk != nullptr)
        shared.disk->note_durable_change(opening.topic_partition, listed_as_changed);
}

void PartitionLog::Inner::go_offline(Error cause) {
    if (offline) return;
    offline = std::move(cause);
    for (const SegmentPtr& segment : segments) segment->log_file.pin(false);
    log.error(
        "log is offline",
        {{"partition", opening.topic_partition.to_string()},
         {"cause", *offline},
         {"durable_offset", durable},
         {"end_offset", end}}
    );
    changed.notify_all();
    if (listener != nullptr) listener->on_offline(*offline);
}

Task<Status> PartitionLog::Inner::wait_synced(Offset offset, Instant deadline) {
    while (durable < offset) {
        SEALANE_CO_CHECK(check_usable());
        sync_requested = std::max(sync_requested, std::min(offset, bypassed_end));
        kick_sync();
        if (durable >= offset || offline) continue;  // the sync had nothing to wait for
        if (co_await changed.wait_until(deadline) || durable >= offset) continue;
        co_return fail(
            ErrorCode::kDeadlineExceeded,
            "offset " + std::to_string(offset.value) + " is not durable yet"
        );
    }
    co_return Status{};
}

Task<void> PartitionLog::Inner::wait_sync_idle() {
    sync_journaled();
    // Ends: they wait for the disk only, and the holder of the turn keeps appends out.
    while (syncing || saving || checkpointing) (void)co_await changed.wait_until(Instant::never());
}

}  // namespace sealane::broker
