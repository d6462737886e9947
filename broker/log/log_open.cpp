// Opening and closing: what is in the directory, which of it is trusted, and the files beside the
// segments.

#include "broker/log/history/stored_history.hpp"
#include "broker/log/journal/journal.hpp"
#include "broker/log/journal/journal_marker.hpp"
#include "broker/log/log_inner.hpp"
#include "broker/log/repair/stored_batches.hpp"
#include "broker/log/segment/checked_stream.hpp"
#include "broker/log/segment/segment_name.hpp"
#include "common/base/mutants.hpp"
#include "common/base/text.hpp"

#include <algorithm>

namespace sealane::broker {

using runtime::OpenMode;
using runtime::Task;

namespace {

bool is_left_over(std::string_view name) {
    return name.ends_with(kDeletedSuffix) || name.ends_with(kTemporarySuffix) ||
           name.ends_with(".cleaned");
}

}  // namespace

PartitionLog::Inner::Inner(LogShared with, LogOpening how)
    : shared(with),
      opening(std::move(how)),
      files(
          shared.file_cache,
          opening.directory,
          opening.topic_id,
          opening.config.index_interval_bytes
      ),
      log(shared.world.log("log")),
      tasks(shared.world),
      turns(shared.world.waits()),
      history_turns(shared.world.waits()),
      changed(shared.world.waits()),
      tail(shared.tail_cache),
      last_snapshot{shared.world.now()} {
    for (LogState* state : opening.states)
        if (state->history() != nullptr)
            histories.push_back(std::make_unique<StoredHistory>(*this, *state));
}

PartitionLog::Inner::~Inner() = default;

Task<Status> PartitionLog::Inner::open() {
    auto& fs = shared.world.files();
    if (shared.journal != nullptr)
        SEALANE_CO_CHECK(co_await shared.journal->restore(files.directory()));
    auto listed = co_await fs.list(files.directory());
    if (!listed || listed->empty()) {
        SEALANE_CO_CHECK(co_await fs.make_directories(files.directory()));
        listed = co_await fs.list(files.directory());
    }
    SEALANE_CO_TRY(found_files, std::move(listed));
    SEALANE_CO_CHECK(co_await check_metadata());
    if (was_found(kBoundsFile)) SEALANE_CO_CHECK(co_await read_bounds());
    if (was_found(kEpochsFile)) SEALANE_CO_CHECK(co_await read_epochs());
    SEALANE_CO_CHECK(co_await read_directory());
    if (bounds.recovery_point_limit != kNoOffset) {
        opening.recovery_point = std::min(opening.recovery_point, bounds.recovery_point_limit);
        opening.promised = std::min(opening.promised, bounds.recovery_point_limit);
    }
    if (!segments.empty()) {
        lacks_first_segments = segments.front()->base > bounds.local_start;
        // The file is saved before the recovery point passes a batch, so it has been deleted.
        if (!was_found(kEpochsFile) && opening.recovery_point > segments.front()->base)
            rebuild_epochs();
        if (!rescan_all && !co_await epochs_fit_digest()) rebuild_epochs();
    }
    if (segments.empty()) {
        const Offset held = std::max(opening.recovery_point, opening.promised);
        if (held > bounds.local_start) {
            co_return fail(
                ErrorCode::kCorrupt,
                files.directory() + " has no segments, but held durable records up to offset " +
                    std::to_string(held.value) + "." + kDamageAdvice
            );
        }
        end = local_start = bounds.local_start;
        log_start = bounds.log_start();
        // A crash may have interrupted a restart from the tier.
        if (bounds.tier) epochs_deferred = epochs.truncate_from_end(end);
        reset_durable(end);
        SEALANE_CO_CHECK(co_await add_segment(end));
        SEALANE_CO_CHECK(co_await restore_states());
    } else {
        SEALANE_CO_CHECK(co_await recover());
        // Above the end, the offset would hide purges that a restored log has missed.
        bounds.purged_to = std::max(bounds.purged_to, std::min(opening.purged_to, end));
    }
    found_files.reset();
    // A damaged log keeps its marker, so that a journal which is put back still repairs it.
    if (offline || marked_from == kUnmarked) co_return Status{};
    co_return co_await end_generation();
}

bool PartitionLog::Inner::was_found(std::string_view name) const {
    return std::ranges::find(*found_files, name, &runtime::DirectoryEntry::name) !=
           found_files->end();
}

Task<Result<std::vector<runtime::DirectoryEntry>>> PartitionLog::Inner::list_files() {
    if (found_files) co_return *found_files;
    co_return co_await shared.world.files().list(files.directory());
}

Task<Status> PartitionLog::Inner::check_metadata() {
    auto& fs = shared.world.files();
    const PartitionId number = opening.topic_partition.partition;
    const auto save = [&] {
        return runtime::write_file_atomically(
            fs,
            path(kMetadataFile),
            BufferSlice::copy_of(encode_partition_metadata(*opening.metadata))
        );
    };
    if (!was_found(kMetadataFile)) {
        if (opening.topic_id.is_zero())
            co_return fail(ErrorCode::kCorrupt, path(kMetadataFile) + " is missing");
        opening.metadata = {opening.topic_id, number, shared.world.wall()};
        co_return co_await save();
    }
    if (!opening.metadata) {
        SEALANE_CO_TRY(opening.metadata, co_await read_partition_metadata(fs, files.directory()));
    }
    PartitionMetadata& stored = *opening.metadata;
    if (opening.topic_id.is_zero()) opening.topic_id = stored.topic_id;
    if (opening.topic_id != stored.topic_id) {
        co_return fail(
            ErrorCode::kInconsistentTopicId,
            files.directory() + " belongs to topic id " + stored.topic_id.to_string() + ", not " +
                opening.topic_id.to_string() +
                ". Stop the broker, and put the partition's own directory in its place. sealane "
                "cluster read-set-aside prints this one's records."
        );
    }
    if (!stored.fits(opening.topic_id, number)) {
        co_return fail(
            ErrorCode::kInconsistentTopicId,
            concat(
                files.directory(),
                " holds the log of partition ",
                stored.partition->value,
                ", says its partition.metadata. Stop the broker, and give the directory its "
                "original name."
            )
        );
    }
    // On a full disk, a later start adds the number.
    if (!std::exchange(stored.partition, number)) (void)co_await save();
    files = SegmentFiles(
        shared.file_cache, opening.directory, stored.topic_id, opening.config.index_interval_bytes
    );
    co_return Status{};
}

Task<Status> PartitionLog::Inner::read_bounds() {
    const auto text =
        co_await runtime::read_file(shared.world.files(), path(kBoundsFile), kMaxLogTextFile);
    if (!text) co_return fail(text.error());
    const auto decoded =
        decode_log_bounds(text->text(), {opening.topic_id, opening.topic_partition.partition});
    if (!decoded) {
        // Replaced atomically: damage is not a crash's. Guessing could show deleted records.
        co_return fail(decoded.error().in(
            path(kBoundsFile) + " (remove the file to start at the oldest segment)"
        ));
    }
    bounds = *decoded;
    rewritten_to = bounds.rewritten_to;
    co_return Status{};
}

Task<Status> PartitionLog::Inner::read_epochs() {
    const auto text =
        co_await runtime::read_file(shared.world.files(), path(kEpochsFile), kMaxLogTextFile);
    if (!text) co_return fail(text.error());
    auto decoded = decode_epoch_checkpoint(text->text());
    if (decoded) {
        epochs = *std::move(decoded);
        co_return Status{};
    }
    if (SEALANE_MUTANT("unsynced-epochs")) co_return Status{};
    rebuild_epochs();
    co_return Status{};
}

// The file of epochs has no checksum, and an election trusts the last one. The digest has a
// checksum, and knows the epoch of the last batch below the recovery point.
Task<bool> PartitionLog::Inner::epochs_fit_digest() {
    const Offset last = opening.recovery_point - 1;
    if (last < std::max(bounds.local_start, segments.front()->base)) co_return true;
    auto digest =
        co_await digest_from(files, *segments[segment_index(last)], opening.topic_id, last);
    if (!digest) co_return true;
    const auto entry = co_await digest->next();
    if (!entry || !*entry || (*entry)->leader_epoch == kNoLeaderEpoch) co_return true;
    co_return epochs.epoch_at((*entry)->last_offset) == (*entry)->leader_epoch;
}

// The batches know their epochs: scan them all.
void PartitionLog::Inner::rebuild_epochs() {
    log.warning("rebuilding a damaged file", {{"file", path(kEpochsFile)}});
    epochs = {};
    opening.clean_stop = false;
    rescan_all = true;
    epochs_dirty = true;
}

Task<Status> PartitionLog::Inner::read_directory() {
    auto& fs = shared.world.files();
    std::vector<runtime::DirectoryEntry>& entries = *found_files;
    SEALANE_CO_TRY(const bool settled, co_await settle_cleanings(entries));
    if (settled) {
        SEALANE_CO_TRY(entries, co_await fs.list(files.directory()));
    }
    for (const auto& entry : entries) {
        if (entry.is_directory) continue;
        if (parse_journal_marker(entry.name)) {
            marked_from = Offset(0);
            // Recovery must sync the log: without its journal, it may be only in the page cache.
            directory_dirty = true;
        }
        if (is_left_over(entry.name)) {
            // That of a topic id which has been written since the listing is gone.
            const Status removed = co_await fs.remove(path(entry.name));
            if (!removed && removed.error().code() != ErrorCode::kNotFound) co_return removed;
            continue;
        }
        unsynced |= entry.name == kUnsyncedFile;
        const auto name = parse_segment_file_name(entry.name);
        if (!name || name->suffix != kLogSuffix) continue;
        if (entry.size > INT32_MAX) {
            co_return fail(ErrorCode::kCorrupt, path(entry.name) + " is larger than 2 GiB");
        }
        auto segment = std::make_shared<Segment>();
        segment->base = name->base;
        segment->size = entry.size;
        segment->synced_size = entry.size;
        segments.push_back(std::move(segment));
    }
    // Names of 20 digits: the listing's order is offset order.
    co_return Status{};
}

Task<Status> PartitionLog::Inner::add_segment(Offset base) {
    auto segment = std::make_shared<Segment>();
    segment->base = base;
    segment->max_timestamp_known = true;
    segment->active = std::make_unique<ActiveParts>();
    segment->active->created = shared.world.wall();
    if (opening.config.segment_jitter_ms > 0) {
        segment->active->jitter_ms =
            shared.world.rng().between(0, opening.config.segment_jitter_ms - 1);
    }
    // The log file comes last. If a failed roll left one, appends would continue in the old
    // segment, and the next opening would take the empty file for the end of the log.
    SEALANE_CO_CHECK(co_await files.trim_files(*segment));
    SEALANE_CO_TRY(
        const auto file,
        co_await shared.file_cache.use(
            segment->log_file, files.path(base, kLogSuffix), OpenMode::kCreate
        )
    );
    // What a crash left under this name is not part of the log.
    SEALANE_CO_TRY(const std::uint64_t size, file->size());
    if (size != 0) SEALANE_CO_CHECK(co_await file->truncate(0));
    directory_dirty = true;
    segments.push_back(std::move(segment));
    co_return Status{};
}

Task<Status> PartitionLog::Inner::save_epochs() {
    if (!epochs_dirty) co_return Status{};
    epochs_dirty = false;
    const auto saved = co_await runtime::write_file_atomically(
        shared.world.files(),
        path(kEpochsFile),
        BufferSlice::copy_of(encode_epoch_checkpoint(epochs))
    );
    if (!saved) epochs_dirty = true;
    if (saved) epochs_deferred = false;
    co_return saved;
}

Task<Status> PartitionLog::Inner::save_deferred_epochs() {
    epochs_dirty |= epochs_deferred;
    return save_epochs();
}

// A log may stay idle, and thousands of them need not replace a file each at a change of leader.
// After a truncation, the file keeps recovery from taking back what was removed.
Task<Status> PartitionLog::Inner::note_empty_epochs(bool have_changed) {
    const bool may_wait = cuts == 0 || end == opened_end;
    (may_wait ? epochs_deferred : epochs_dirty) |= have_changed;
    if (may_wait) co_return Status{};
    co_return co_await save_epochs();
}

Task<Status> PartitionLog::Inner::save_bounds(LogBounds next) {
    if (next == bounds) co_return Status{};
    SEALANE_CO_CHECK(co_await runtime::write_file_atomically(
        shared.world.files(),
        path(kBoundsFile),
        BufferSlice::copy_of(
            encode_log_bounds(next, {opening.topic_id, opening.topic_partition.partition})
        )
    ));
    bounds = next;
    co_return Status{};
}

// For a log start that a full disk kept from being saved. Without it, the next opening would take
// the deleted segments for lost ones.
Task<void> PartitionLog::Inner::try_to_save_log_start() {
    if (lacks_first_segments || log_start <= bounds.log_start()) co_return;
    LogBounds next = bounds;
    next.set_log_start(log_start);
    (void)co_await save_bounds(next);
}

Task<Status> PartitionLog::Inner::save_rewritten() {
    co_await try_to_save_log_start();
    LogBounds next = bounds;
    next.rewritten_to = rewritten_to;
    co_return co_await save_bounds(next);
}

Task<Status> PartitionLog::Inner::close(std::uint64_t snapshot_from) {
    Status result;
    {
        const auto turn = co_await turns.take();
        if (closed) co_return Status{};
        co_await wait_sync_idle();
        const bool untouched = opened_clean && end == opened_end && cuts == 0 && !epochs_dirty;
        if (untouched) {
            closed = true;
        } else if (!offline) {
            sync_requested = end;
            if (active().size >= snapshot_from) take_snapshots(end);
            kick_sync();
            co_await wait_sync_idle();
        }
        if (!closed && !offline) result = co_await files.finish_indexes(active());
        if (!closed && result && !offline) result = co_await files.sync_indexes(active());
        if (!closed && result && !offline) result = co_await save_epochs();
        if (!closed && result && !offline) result = co_await save_rewritten();
        if (!closed && result && !offline) result = co_await end_generation();
        if (offline) result = fail(ErrorCode::kKafkaStorageError, offline->to_string());
        if (generation) shared.journal->keep(files.directory(), *generation);
        generation.reset();
        closed = true;
        changed.notify_all();
    }
    co_await tasks.stop_and_join();
    while (uses > 0) (void)co_await changed.wait_until(Instant::never());
    tail.clear();
    for (const SegmentPtr& segment : segments) {
        shared.file_cache.forget(segment->log_file);
        segment->active.reset();
    }
    co_return result;
}

}  // namespace sealane::broker
