// Taking records away: at the end (truncation), at the start (retention, DeleteRecords), all.
//
// Segments at the end go newest first and at the start oldest first after the log start is durable,
// so that a crash at any moment leaves one run of offsets without a hole.

#include "broker/log/directory/disk_space.hpp"
#include "broker/log/log_inner.hpp"
#include "broker/log/retention_plan.hpp"
#include "broker/log/segment/batch_stream.hpp"
#include "broker/log/segment/segment_name.hpp"
#include "common/base/mutants.hpp"
#include "common/runtime/resources.hpp"

namespace sealane::broker {

using runtime::Task;

namespace {

// Clocks of producers differ. By default a broker accepts timestamps up to an hour ahead.
constexpr std::int64_t kHourAheadMs = 3'600'000;

bool has_future_record(const Segment& segment, WallTime now) {
    return segment.max_timestamp.ms > now.ms + kHourAheadMs;
}

// Deleting files helps a full disk, and cannot be done on a read-only one.
bool failed_on_full_disk(const Status& done) {
    return !done && done.error().code() == ErrorCode::kNoSpace &&
           !runtime::is_read_only(done.error());
}

}  // namespace

// During a cut the log may have no active segment, or no segment at all, so readers wait.
void PartitionLog::Inner::begin_cut() {
    swapping = true;
    ++cuts;
    tail.clear();
    forget_history_files(Offset(0), Offset(INT64_MAX));
    hints.fill({});
}

void PartitionLog::Inner::end_cut() {
    ++cuts;
    swapping = false;
    changed.notify_all();
}

Task<Status> PartitionLog::Inner::truncate_to(Offset to) {
    const auto turn = co_await turns.take();
    SEALANE_CO_CHECK(check_usable());
    if (to >= end) co_return Status{};
    if (to < local_start) {
        co_return fail(
            ErrorCode::kOffsetOutOfRange,
            "cannot truncate to " + std::to_string(to.value) + ", the log starts at " +
                std::to_string(local_start.value)
        );
    }
    SEALANE_CO_CHECK(co_await end_generation());
    SEALANE_CO_TRY(const bool ends_below_start, co_await would_end_below_start(to));
    if (ends_below_start) co_return co_await restart_in_turn(log_start);
    // First the promise about durable records is taken back, then the records go. Where exactly the
    // batch that holds `to` begins is not known yet: not below its segment.
    const Offset limit = segments[segment_index(to)]->base;
    LogBounds next = bounds;
    next.recovery_point_limit = bounds.recovery_point_limit == kNoOffset
                                    ? limit
                                    : std::min(bounds.recovery_point_limit, limit);
    next.first_dirty = std::min(bounds.first_dirty, limit);
    if (!SEALANE_MUTANT("recovery-point-not-cut")) SEALANE_CO_CHECK(co_await save_bounds(next));
    written_point = std::min(written_point, limit);
    const auto history_turn = co_await history_turns.take();
    begin_cut();
    auto cut = co_await truncate_active(to);
    end_cut();
    // From here on what is left is promised again: damage in it is no torn end.
    if (cut && end > limit && bounds.recovery_point_limit == limit) {
        next.recovery_point_limit = end;
        cut = co_await save_bounds(next);
    }
    if (cut && bounds.purged_to > end) {
        next.purged_to = end;
        cut = co_await save_bounds(next);
    }
    trust_to(trusted_to);
    rewritten_to = std::min(rewritten_to, end);
    if (!cut) {
        // Half cut: what is in memory and what is on disk may differ.
        go_offline(cut.error().in("truncating " + files.directory()));
        co_return fail(ErrorCode::kKafkaStorageError, offline->to_string());
    }
    co_return Status{};
}

// The log start may lie within the first batch that a truncation removes, or in a hole before it.
Task<Result<bool>> PartitionLog::Inner::would_end_below_start(Offset to) {
    const SegmentPtr segment = segments[segment_index(to)];
    if (segment->base >= local_start) co_return false;
    SEALANE_CO_TRY(const auto position, co_await files.floor_position(*segment, local_start - 1));
    SEALANE_CO_TRY(const auto file, co_await files.log(*segment));
    BatchStream stream(file, position, segment->size, CrcCheck::kNo);
    for (;;) {
        const auto next = co_await stream.next();
        // The truncation reports damage, if any of it is left.
        if (!next && next.error().code() != ErrorCode::kCorrupt) co_return fail(next.error());
        if (!next || !*next) co_return false;
        const Offset batch_end = (*next)->view().next_offset();
        if (batch_end >= local_start) co_return batch_end > to;
    }
}

Task<Status> PartitionLog::Inner::truncate_active(Offset to) {
    std::size_t keep = segment_index(to) + 1;
    if (keep > 1 && segments[keep - 1]->base == to) --keep;
    SEALANE_CO_CHECK(co_await drop_last_segments(keep));
    const SegmentPtr last = segments.back();
    // Scan up to the cut: the batch that holds `to` goes as a whole.
    last->active.reset();
    last->max_timestamp = WallTime{};
    last->max_timestamp_offset = kNoOffset;
    SEALANE_CO_CHECK(co_await scan_segment(last, to, false, to));
    if (offline) co_return fail(*offline);
    // Stale entries must not come back with a power loss when others have taken their offsets.
    SEALANE_CO_CHECK(co_await files.sync_indexes(*last));
    SEALANE_CO_TRY(const auto file, co_await files.log(*last));
    SEALANE_CO_CHECK(co_await file->truncate(last->size));
    SEALANE_CO_CHECK(co_await file->sync());
    last->synced_size = last->size;
    reset_durable(std::min(segment_synced, end));
    note_durable_change();
    sync_requested = std::min(sync_requested, end);
    SEALANE_CO_CHECK(co_await remove_snapshots_above(end));
    SEALANE_CO_CHECK(co_await remove_segment_files(last->base));
    epochs_dirty |= epochs.truncate_from_end(end);
    SEALANE_CO_CHECK(co_await save_epochs());
    SEALANE_CO_CHECK(co_await restore_states());
    co_return co_await leave_lent_file();
}

// sendfile gives a socket the file's pages, not a copy. A batch appended where a truncated one was
// would appear, with a valid checksum, in a response that is still queued. So later batches go into
// another file, and such a response ends in zeros or breaks off.
Task<Status> PartitionLog::Inner::leave_lent_file() {
    Segment& last = active();
    if (!last.lent) co_return Status{};
    if (last.size != 0) co_return co_await roll_now();
    shared.file_cache.forget(last.log_file);
    last.lent = false;
    co_return co_await runtime::write_file_atomically(
        shared.world.files(), files.path(last.base, kLogSuffix), BufferSlice()
    );
}

Task<Status> PartitionLog::Inner::drop_last_segments(std::size_t keep) {
    while (segments.size() > keep) {
        const SegmentPtr last = segments.back();
        SEALANE_CO_TRY(auto renamed, co_await files.mark_deleted(*last, history_suffixes()));
        SEALANE_CO_CHECK(co_await shared.world.files().sync_directory(files.directory()));
        const Instant at =
            shared.world.now() + std::chrono::milliseconds(opening.config.file_delete_delay_ms);
        for (std::string& name : renamed) deleted.push_back({std::move(name), at});
        segments.pop_back();
        end = last->base;
    }
    co_return Status{};
}

Task<Status> PartitionLog::Inner::restart_at(Offset start) {
    const auto turn = co_await turns.take();
    if (closed) co_return fail(Error::stopped());
    if (offline) co_return check_usable();
    SEALANE_CO_CHECK(co_await end_generation());
    co_return co_await restart_in_turn(start);
}

Task<Status> PartitionLog::Inner::restart_in_turn(Offset start) {
    LogBounds next = bounds;
    next.recovery_point_limit = next.first_dirty = next.rewritten_to = Offset(0);
    SEALANE_CO_CHECK(co_await save_bounds(next));
    const auto history_turn = co_await history_turns.take();
    begin_cut();
    auto done = co_await drop_last_segments(0);
    end = log_start = local_start = start;
    reset_durable(start);
    note_durable_change();
    rewritten_to = written_point = start;
    lacks_first_segments = false;
    replayed_damage.reset();
    trust_to(start);
    sync_requested = start;
    // The new segment may need the space and the inodes of the old ones.
    if (done && shared.disk != nullptr) {
        co_await shared.disk->observe();
        if (!shared.disk->budget().has_margin())
            done = co_await remove_deleted_files(Instant::never());
    }
    if (done) {
        next.local_start = next.first_dirty = next.rewritten_to = start;
        next.set_log_start(start);
        next.purged_to = Offset(0);
        done = co_await save_bounds(next);
    }
    if (done) done = co_await add_segment(start);
    epochs_dirty = true;
    epochs = EpochCache();
    snapshots_to_write.clear();
    if (done) done = co_await remove_snapshots_above(Offset(-1));
    if (done) done = co_await save_epochs();
    if (done) done = co_await restore_states();
    end_cut();
    if (!done) {
        go_offline(done.error().in("restarting " + files.directory()));
        co_return fail(ErrorCode::kKafkaStorageError, offline->to_string());
    }
    co_return Status{};
}

Task<Status> PartitionLog::Inner::raise_log_start(Offset start) {
    if (start <= log_start) co_return Status{};
    // A log that ends below its start has lost durable records, as far as an opening can tell.
    SEALANE_CO_CHECK(co_await wait_synced(start, Instant::never()));
    LogBounds next = bounds;
    next.set_log_start(start);
    SEALANE_CO_CHECK(co_await save_bounds(next));
    note_log_start(start);
    co_return Status{};
}

void PartitionLog::Inner::note_log_start(Offset start) {
    log_start = std::max(log_start, start);
    epochs_dirty |= epochs.truncate_from_start(log_start);
    if (start > local_start) note_local_start(start);
    for (LogState* state : opening.states) state->log_starts_at(log_start);
}

void PartitionLog::Inner::note_local_start(Offset start) {
    local_start = start;
    trust_to(start);
    // The tier has the older entries, and a state still needs what explains them.
    for (LogState* state : opening.states)
        if (History* const history = state->history()) history->log_starts_at(start);
}

std::size_t PartitionLog::Inner::sealed_below(Offset offset) const {
    std::size_t count = 0;
    while (count + 1 < segments.size() && segments[count + 1]->base <= offset) ++count;
    return count;
}

Task<Status> PartitionLog::Inner::roll_to_delete() {
    const Status rolled = co_await roll_now();
    if (!failed_on_full_disk(rolled)) co_return rolled;
    co_return co_await roll_now(OldIndexes::kAbandon);
}

bool PartitionLog::Inner::defers_deletions() const {
    return cleaning && (shared.disk == nullptr || shared.disk->budget().has_margin());
}

Task<Status> PartitionLog::Inner::delete_below(Offset start) {
    Status raised = co_await raise_log_start(start);
    if (failed_on_full_disk(raised)) {
        SEALANE_CO_CHECK(co_await delete_without_space(start));
        raised = co_await raise_log_start(start);
    }
    SEALANE_CO_CHECK(raised);
    if (defers_deletions()) co_return Status{};
    co_return co_await drop_first_segments(sealed_below(local_start));
}

// The log start cannot be saved, but a log never starts below its first segment. Each deletion is
// durable before the next, so that a crash leaves no hole.
Task<Status> PartitionLog::Inner::delete_without_space(Offset start) {
    if (start >= end) SEALANE_CO_CHECK(co_await roll_to_delete());
    auto& fs = shared.world.files();
    SEALANE_CO_CHECK(co_await fs.sync_directory(files.directory()));
    for (std::size_t left = sealed_below(start); left > 0; --left) {
        note_log_start(std::max(local_start, segments[1]->base));
        Status dropped = co_await drop_first_segments(1);
        if (dropped) dropped = co_await fs.sync_directory(files.directory());
        if (!dropped) {
            go_offline(dropped.error().in("deleting segments of " + files.directory()));
            co_return check_usable();
        }
    }
    SEALANE_CO_CHECK(co_await remove_deleted_files(Instant::never()));
    co_await try_to_save_log_start();
    // The snapshots of the last roll may not have fitted, and their records are gone now.
    snapshot_end();
    co_return Status{};
}

Task<Status> PartitionLog::Inner::drop_first_segments(std::size_t count) {
    if (count == 0) co_return Status{};
    const auto history_turn = co_await history_turns.take();
    forget_history_files(Offset(0), segments[count]->base);
    const std::vector<std::string> suffixes = state_suffixes();
    for (std::size_t i = 0; i < count; ++i) {
        const SegmentPtr first = segments.front();
        // A reader that has the file goes on with it; names come back only as `.deleted`.
        ++cuts;
        first->dropped = true;
        segments.erase(segments.begin());
        SEALANE_CO_TRY(auto renamed, co_await files.mark_deleted(*first, suffixes));
        const Instant at =
            shared.world.now() + std::chrono::milliseconds(opening.config.file_delete_delay_ms);
        for (std::string& name : renamed) deleted.push_back({std::move(name), at});
    }
    co_return Status{};
}

Task<Result<RetentionPlan>> PartitionLog::Inner::retention_plan(
    WallTime now, Offset high_watermark, LogHold hold, std::span<const SegmentFacts> tiered
) {
    // Nothing expires before the older segments in the tier do.
    if (local_start > (tiered.empty() ? log_start : tiered.back().next_base))
        co_return RetentionPlan{};
    std::vector<SegmentFacts> facts(tiered.begin(), tiered.end());
    SegmentPtr oldest_kept;
    bool ages = opening.config.retention_deletes && opening.config.retention_ms >= 0;
    for (std::size_t i = 0; i < segments.size(); ++i) {
        const SegmentPtr segment = segments[i];
        SegmentFacts& fact = facts.emplace_back(segment->base, end_of(i), segment->size);
        // The first that is young enough stays, and all behind it: nobody asks for their times.
        if (!ages || segment->size == 0) continue;
        SEALANE_CO_TRY(fact.newest, co_await files.newest_time(*segment, end_of(i)));
        // Once DeleteRecords has removed that record, it no longer keeps the rest of its segment.
        if (has_future_record(*segment, now) && segment->max_timestamp_offset < local_start) {
            SEALANE_CO_TRY(fact.newest, co_await files.last_written(*segment));
        }
        ages = is_too_old(opening.config, fact, now);
        if (!ages) oldest_kept = segment;
    }
    note_oldest_kept(oldest_kept.get(), now);
    co_return plan_retention(opening.config, facts, log_start, high_watermark, now, hold);
}

void PartitionLog::Inner::note_oldest_kept(const Segment* segment, WallTime now) {
    if (segment == nullptr || !has_future_record(*segment, now) ||
        segment->max_timestamp_offset < local_start) {
        future_record.reset();
        return;
    }
    const Offset offset = segment->max_timestamp_offset;
    if (!future_record) {
        log.warning(
            "a record with a future timestamp holds back retention",
            {{"partition", opening.topic_partition.to_string()},
             {"offset", offset},
             {"timestamp", segment->max_timestamp.ms},
             {"hours_ahead", (segment->max_timestamp.ms - now.ms) / kHourAheadMs}}
        );
    }
    future_record = TimestampOffset{offset, segment->max_timestamp, epochs.epoch_at(offset)};
}

Task<Result<std::size_t>> PartitionLog::Inner::apply_retention(
    WallTime now, Offset high_watermark, LogHold hold, std::vector<SegmentFacts> tiered
) {
    const auto turn = co_await turns.take();
    SEALANE_CO_CHECK(check_usable());
    SEALANE_CO_TRY(
        const RetentionPlan plan, co_await retention_plan(now, high_watermark, hold, tiered)
    );
    const std::size_t waiting = defers_deletions() ? sealed_below(local_start) : 0;
    if (plan.segments <= waiting) co_return std::size_t{0};
    const std::size_t last = plan.segments - 1;
    const Offset start =
        last < tiered.size() ? tiered[last].next_base : end_of(last - tiered.size());
    if (plan.roll_first) {
        // Deleting the sealed segments first frees the space and the inodes that a roll needs.
        if (failed_on_full_disk(co_await roll_now()))
            SEALANE_CO_CHECK(co_await delete_without_space(active().base));
        SEALANE_CO_CHECK(co_await roll_to_delete());
    }
    SEALANE_CO_CHECK(co_await delete_below(start));
    log.info(
        "retention deleted segments",
        {{"partition", opening.topic_partition.to_string()},
         {"segments", plan.segments - waiting},
         {"log_start_offset", log_start}}
    );
    co_return plan.segments - waiting;
}

Task<Status> PartitionLog::Inner::remove_deleted_files(Instant now) {
    for (std::size_t i = 0; i < deleted.size();) {
        if (deleted[i].remove_at > now) {
            ++i;
            continue;
        }
        const std::string name = std::move(deleted[i].path);
        deleted.erase(deleted.begin() + static_cast<std::ptrdiff_t>(i));
        const auto removed = co_await shared.world.files().remove(name);
        if (!removed && removed.error().code() != ErrorCode::kNotFound) {
            co_return fail(removed.error().in("removing " + name));
        }
    }
    co_return Status{};
}

}  // namespace sealane::broker
