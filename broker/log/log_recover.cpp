// Recovery: from the segment that holds the recovery point on, every batch is checked; indexes and
// digest are rebuilt; the torn end is cut; damage to durable records is kept and reported.

#include "broker/log/damage.hpp"
#include "broker/log/log_inner.hpp"
#include "broker/log/segment/batch_stream.hpp"
#include "broker/log/segment/batch_time.hpp"
#include "broker/log/segment/copy_bytes.hpp"
#include "broker/log/segment/digest_reader.hpp"
#include "broker/log/segment/segment_name.hpp"
#include "common/base/coverage_marks.hpp"
#include "common/base/mutants.hpp"

#include <algorithm>
#include <utility>

namespace sealane::broker {

using runtime::OpenMode;
using runtime::Task;

namespace {

constexpr std::string_view kOtherBatch = "not the batch that was written there";

// The last segment that begins at or below `at`.
std::size_t segment_of(const std::vector<SegmentPtr>& segments, Offset at) {
    const auto after = std::ranges::upper_bound(
        segments, at, std::ranges::less{}, [](const SegmentPtr& s) { return s->base; }
    );
    return after == segments.begin() ? 0 : static_cast<std::size_t>(after - segments.begin()) - 1;
}

// The checksum leaves the leader epoch out, and a power loss may bring back what was cut before
// another leader wrote here: whole batches, or the first sector of one.
bool is_outlived(const EpochCache& epochs, const kafka::RecordBatchView& batch) {
    return batch.leader_epoch() != kNoLeaderEpoch &&
           batch.leader_epoch() < epochs.epoch_at(batch.base_offset());
}

// Takes the files beside that segment out of a listing: after its scan they may have other sizes.
IndexSizes take_sizes(std::vector<runtime::DirectoryEntry>& listed, Offset base) {
    const auto take = [&listed, base](std::string_view suffix) -> std::optional<std::uint64_t> {
        const auto found = std::ranges::find(
            listed, segment_file_name(base, suffix), &runtime::DirectoryEntry::name
        );
        if (found == listed.end() || found->is_directory) return std::nullopt;
        const std::uint64_t size = found->size;
        listed.erase(found);
        return size;
    };
    return {take(kIndexSuffix), take(kTimeIndexSuffix), take(kDigestSuffix)};
}

// Of the first batch of a segment; none if that cannot be read.
Task<WallTime> first_time(std::shared_ptr<runtime::File> file, std::uint64_t size) {
    BatchStream head(std::move(file), 0, size, CrcCheck::kNo);
    const auto first = co_await head.next();
    if (!first || !*first) co_return WallTime{};
    co_return broker::latest_time((*first)->view());
}

// A batch that leaves a hole after `end` has a damaged offset if the next one continues from where
// it would have ended without that hole.
Task<bool> is_displaced(
    runtime::File& file, kafka::RecordBatchView batch, std::uint64_t next_position, Offset end
) {
    const auto next = co_await file.read_at(next_position, sizeof(std::int64_t));
    if (!next || next->size() < sizeof(std::int64_t)) co_return false;
    co_return Offset(load_be<std::int64_t>(next->data())) == end + batch.last_offset_delta() + 1;
}

}  // namespace

Task<Status> PartitionLog::Inner::recover() {
    local_start = std::max(bounds.local_start, segments.front()->base);
    log_start = bounds.log_start() < bounds.local_start ? bounds.log_start() : local_start;
    const Offset recovered = std::max(opening.recovery_point, local_start);
    if (opening.clean_stop) {
        // Everything was written and synced: only the end is looked up, and must be the one noted.
        const std::size_t last = segments.size() - 1;
        SEALANE_CO_CHECK(co_await scan_segment(segments[last], Offset(INT64_MAX), false));
        const bool believed = end == recovered || SEALANE_MUTANT("lasting-clean-stop");
        if (!offline && believed) co_return co_await settle_opened(true);
        const std::string why = offline ? offline->detail() : "";
        offline.reset();
        if (why == kOtherBatch) {
            SEALANE_CO_CHECK(co_await handle_damage(last, segments[last]->size, why));
            co_return co_await settle_opened(false);
        }
        const runtime::Log::Fields fields = {
            {"partition", opening.topic_partition.to_string()},
            {"end_offset", end},
            {"expected", recovered},
        };
        // A clean stop notes the trusted end, which is lower until a leader has confirmed a
        // recovery.
        if (why.empty() && end > recovered) {
            log.info("continuing the recovery of a log", fields);
        } else {
            log.warning("log does not end where the clean stop left it: checking it", fields);
        }
        SEALANE_CO_TRY(const auto file, co_await files.log(*segments[last]));
        SEALANE_CO_TRY(segments[last]->size, file->size());
    }
    const Offset scan_from = rescan_all ? local_start : recovered;
    SEALANE_CO_CHECK(co_await recover_segments(segment_of(segments, scan_from), scan_from));
    const Offset promised = std::max(recovered, opening.promised);
    if (!offline && end < promised) {
        offline = Error(
            ErrorCode::kCorrupt,
            files.path(segments.back()->base, kLogSuffix) + " ends at offset " +
                std::to_string(end.value) + ", but records up to offset " +
                std::to_string(promised.value) + " were durable." + kDamageAdvice
        );
    }
    co_return co_await settle_opened(false);
}

Task<Status> PartitionLog::Inner::recover_segments(std::size_t first, Offset trusted) {
    for (std::size_t i = first; i < segments.size(); ++i) {
        const SegmentPtr segment = segments[i];
        SEALANE_CO_CHECK(co_await scan_segment(segment, trusted, true));
        if (offline) {
            // Damage was found at the segment's present size.
            const std::string why = offline->detail();
            offline.reset();
            co_return co_await handle_damage(i, segment->size, why);
        }
        if (i + 1 == segments.size()) co_return Status{};
        // A segment begins where the one before ended: else that one lost its last batches.
        if (segments[i + 1]->base != end) {
            co_return co_await handle_damage(
                i,
                segment->size,
                "it ends at offset " + std::to_string(end.value) + ", the next segment begins at " +
                    std::to_string(segments[i + 1]->base.value)
            );
        }
        SEALANE_CO_CHECK(co_await files.finish_indexes(*segment));
        SEALANE_CO_CHECK(co_await files.sync_indexes(*segment));
        segment->active.reset();
    }
    co_return Status{};
}

// Makes the segment active with what its index files are good for, sets its size to where scanning
// must go on. False: nothing is loaded, scanning begins at 0. `written`: what the digest file says
// of the batches from there on, before it is made anew.
Task<Result<bool>> PartitionLog::Inner::begin_scan(
    SegmentPtr segment, Offset trusted, DigestReader& written
) {
    segment->active = std::make_unique<ActiveParts>();
    segment->max_timestamp_known = true;
    SEALANE_CO_TRY(const bool loaded, co_await files.load_active(*segment, trusted));
    if (!loaded) {
        segment->active = std::make_unique<ActiveParts>();
        segment->size = 0;
        segment->max_timestamp = WallTime{};
        const std::size_t at = segment_of(segments, segment->base);
        if (at > 0) {
            segment->active->before = co_await files.chain_after(*segments[at - 1]);
            segment->active->chain = segment->active->before;
        }
    }
    segment->active->created = shared.world.wall();
    segment->active->indexes_dirty = true;  // their files may be in the page cache only
    if (opening.recovery_point <= segment->base) co_return loaded;  // nothing is compared
    SEALANE_CO_CHECK(
        co_await written.open(shared.world.files(), files.path(segment->base, kDigestSuffix))
    );
    SEALANE_CO_CHECK(co_await written.load_from(static_cast<std::uint32_t>(segment->size)));
    co_return loaded;
}

// Something ended exactly at the recovery point, and at the durable offset. A batch that leads
// across either has another offset than it was written with (the checksum leaves offsets out). Two
// exceptions: the log start may lie within a batch, and the recovery point there; and a recovery
// point that was taken back to where an earlier recovery began is where a batch begins, after a
// hole if compaction was at work.
bool PartitionLog::Inner::leads_across(const kafka::RecordBatchView& batch) const {
    const auto crosses = [&](Offset point) {
        if (end >= point || batch.next_offset() <= point || point <= local_start) return false;
        return batch.base_offset() != point || point > rewritten_to;
    };
    return crosses(opening.recovery_point) ||
           (opening.promised > opening.recovery_point && crosses(opening.promised));
}

// Afterwards the segment is active with indexes up to its size, and `end` is its end; `offline`
// holds the reason when the bytes from there on are no batches. Stops before the batch that holds
// `stop_at`.
Task<Status> PartitionLog::Inner::scan_segment(
    SegmentPtr segment, Offset trusted, bool check_crc, Offset stop_at
) {
    const std::uint64_t file_size = segment->size;
    DigestReader written(opening.topic_id, segment->base);
    SEALANE_CO_TRY(const bool loaded, co_await begin_scan(segment, trusted, written));
    // An opening cuts the files only before it writes to them: those of an idle log stay untouched.
    std::optional<IndexSizes> untrimmed;
    if (found_files && !unsynced) untrimmed = take_sizes(*found_files, segment->base);
    if (!untrimmed) SEALANE_CO_CHECK(co_await files.trim_files(*segment));
    SEALANE_CO_TRY(const auto file, co_await files.log(*segment));
    if (loaded) segment->active->first_timestamp = co_await first_time(file, file_size);
    end = segment->base;
    const std::uint64_t begin = segment->size;
    bool after_another = begin == 0;  // `end` is where the batch before ended
    BatchStream stream(file, begin, file_size, check_crc ? CrcCheck::kYes : CrcCheck::kNo);
    for (;;) {
        const auto next = co_await stream.next();
        if (!next && next.error().code() != ErrorCode::kCorrupt) co_return fail(next.error());
        if (!next) offline = next.error();
        if (!next || !*next) break;
        const kafka::RecordBatchView batch = (*next)->view();
        if (batch.last_offset() >= stop_at) break;
        if (check_crc) scanned_from = std::min(scanned_from, batch.base_offset());
        const bool leaves_hole = check_crc && after_another && batch.base_offset() > end;
        if (batch.base_offset() < end || batch.last_offset() - segment->base > INT32_MAX ||
            (leaves_hole && co_await is_displaced(*file, batch, stream.position(), end))) {
            offline = Error(ErrorCode::kCorrupt, "a batch with offsets that do not follow");
            break;
        }
        if (check_crc && leads_across(batch)) {
            offline = Error(ErrorCode::kCorrupt, "a batch across the recovery point");
            break;
        }
        // Below the recovery point the digest is as durable as the batches.
        if (batch.next_offset() <= opening.recovery_point) {
            const auto expected = written.next_loaded();
            const auto position = static_cast<std::uint32_t>(segment->size);
            if (expected && *expected != BatchFacts::of(batch, position)) {
                offline = Error(ErrorCode::kCorrupt, std::string(kOtherBatch));
                break;
            }
        }
        if (check_crc && batch.next_offset() > opening.recovery_point &&
            is_outlived(epochs, batch)) {
            offline = Error(ErrorCode::kCorrupt, "a batch of a leader epoch that had ended");
            break;
        }
        if (batch.leader_epoch() > epochs.latest())
            epochs_dirty |= epochs.assign(batch.leader_epoch(), batch.base_offset());
        files.note_batch(*segment, batch);
        if (check_crc && after_another) note_thinned(batch);
        after_another = true;
        end = batch.next_offset();
        if (!files.save_is_due(*segment)) continue;
        if (std::exchange(untrimmed, {})) SEALANE_CO_CHECK(co_await files.trim_files(*segment));
        SEALANE_CO_CHECK(co_await files.save_indexes(*segment));
    }
    if (untrimmed) {
        SEALANE_CO_CHECK(co_await files.keep_digest(*segment, untrimmed->digest.value_or(0)));
        SEALANE_CO_CHECK(co_await files.trim_files(*segment, *untrimmed));
    }
    if (check_crc) {
        figures.recovered_bytes += segment->size - begin;
        segment->synced_size = 0;  // it may be in the page cache only
    }
    co_return Status{};
}

Task<Status> PartitionLog::Inner::handle_damage(
    std::size_t at, std::uint64_t position, std::string why
) {
    const SegmentPtr segment = segments[at];
    const std::string name = files.path(segment->base, kLogSuffix);
    SEALANE_CO_TRY(const auto file, co_await files.log(*segment));
    SEALANE_CO_TRY(const std::uint64_t size, file->size());
    const Offset recovered = std::max({opening.recovery_point, opening.promised, local_start});
    // A lost sector can take the base offset of a batch whose records are intact.
    SEALANE_CO_TRY(const auto after, co_await find_batch_after(file, position, size));
    if (after) SEALANE_MARK("intact-batch-behind-damage");
    const DamageFacts facts{
        .expected = end,
        .recovery_point = recovered,
        .valid_after = after.has_value(),
        .later_segments = at + 1 < segments.size(),
    };
    const DamageVerdict verdict = judge_damage(facts);
    if (verdict == DamageVerdict::kStayOffline) {
        suspect_segments.insert(segment->base);
        offline = Error(
            ErrorCode::kCorrupt,
            name + " is damaged at position " + std::to_string(position) + " (offset " +
                std::to_string(end.value) + "): " + why + ". Records up to offset " +
                std::to_string(recovered.value) + " were durable." + kDamageAdvice
        );
        segments.resize(at + 1);  // the files stay
        co_return Status{};
    }
    log.warning(
        verdict == DamageVerdict::kCut ? "cutting the torn end of a log"
                                       : "cutting a damaged log end, keeping a copy",
        {{"file", name},
         {"position", position},
         {"cut_bytes", size - position},
         {"end_offset", end},
         {"reason", why}}
    );
    figures.cut_bytes += size - position;
    co_return co_await cut_damage(at, position, verdict == DamageVerdict::kSetAside);
}

Task<Status> PartitionLog::Inner::cut_damage(
    std::size_t at, std::uint64_t position, bool set_aside
) {
    auto& fs = shared.world.files();
    // Later segments first, newest first: what is left at any moment is the log's beginning.
    while (segments.size() > at + 1) {
        const SegmentPtr last = segments.back();
        figures.cut_bytes += last->size;
        if (set_aside && last->size > 0) {
            shared.file_cache.forget(last->log_file);
            const std::string name = files.path(last->base, kLogSuffix);
            SEALANE_CO_CHECK(co_await fs.rename(name, name + ".damaged"));
        }
        SEALANE_CO_TRY(auto renamed, co_await files.mark_deleted(*last, {}));
        for (std::string& path : renamed) deleted.push_back({std::move(path), Instant{}});
        segments.pop_back();
    }
    const SegmentPtr segment = segments[at];
    SEALANE_CO_TRY(const auto file, co_await files.log(*segment));
    if (set_aside) {
        const std::string name =
            files.path(segment->base, kLogSuffix) + ".damaged-" + std::to_string(position);
        SEALANE_CO_TRY(const auto copy, co_await fs.open(name, OpenMode::kCreate));
        SEALANE_CO_TRY(const std::uint64_t size, file->size());
        SEALANE_CO_CHECK(co_await copy_bytes(*file, {position, size}, *copy, 0));
        SEALANE_CO_CHECK(co_await copy->sync());
    }
    SEALANE_CO_CHECK(co_await file->truncate(position));
    directory_dirty = true;
    co_return Status{};
}

// After a failed sync: what is read may be in the page cache alone, and no sync would write it.
Task<Status> PartitionLog::Inner::write_again() {
    for (std::size_t i = segment_of(segments, opening.recovery_point); i < segments.size(); ++i) {
        const SegmentPtr segment = segments[i];
        segment->synced_size = 0;
        SEALANE_CO_TRY(const auto file, co_await files.log(*segment));
        SEALANE_CO_CHECK(co_await copy_bytes(*file, {0, segment->size}, *file, 0));
    }
    log.warning(
        "a sync had failed: records written again",
        {{"partition", opening.topic_partition.to_string()}, {"end_offset", end}}
    );
    co_return Status{};
}

Task<Status> PartitionLog::Inner::settle_opened(bool clean) {
    reset_durable(end);
    if (offline) {
        SEALANE_CO_CHECK(co_await restore_states());
        go_offline(*std::exchange(offline, std::nullopt));
        co_return Status{};
    }
    epochs_deferred = epochs.truncate_from_end(end);
    local_start = std::min(local_start, end);
    log_start = std::min(log_start, end);
    // The log start is durable before the epochs below it are gone from their file. A repair needs
    // the epochs of lost segments to find their batches.
    if (!lacks_first_segments && epochs.truncate_from_start(log_start)) epochs_dirty = true;
    const bool limited = bounds.recovery_point_limit != kNoOffset;
    if (!clean) {
        trusted_to = Offset(0);
        // Scanning began a little earlier, and trusted what it found.
        trust_to(std::max(std::min(opening.recovery_point, scanned_from), local_start));
        // What survived a crash of the process may be in the page cache only, unless a checkpoint
        // says otherwise. With sealane.flush=os it may stay there, as it did before the crash.
        const Offset known = std::max({opening.recovery_point, opening.promised, local_start});
        const bool must_sync = end != known && opening.config.flush == FlushMode::kSynced;
        // The crash may have interrupted a truncation, which sets the limit first.
        if (directory_dirty || unsynced || must_sync || limited) {
            if (unsynced) SEALANE_CO_CHECK(co_await write_again());
            directory_dirty = true;
            reset_durable(Offset(0));
            sync_requested = end;
            // Indexes are synced by the checkpoint that comes to trust them.
            SEALANE_CO_CHECK(co_await sync_pass());
            if (unsynced)
                SEALANE_CO_CHECK(co_await shared.world.files().remove(path(kUnsyncedFile)));
            unsynced = false;
            reset_durable(end);
        } else {
            reset_durable(std::min(known, end));
            // The name of a segment is durable once one of its records is.
            directory_dirty = durable <= active().base;
        }
        // Epochs that only the scan has found are saved before the recovery point passes them, as
        // they would have been without the crash. Until then, every recovery finds them again.
        if (rescan_all) SEALANE_CO_CHECK(co_await save_epochs());
    }
    SEALANE_CO_CHECK(co_await remove_snapshots_above(end));
    SEALANE_CO_CHECK(co_await restore_states(std::max(scanned_from, opening.recovery_point)));
    // With a limit the checkpoint says more than is true: it has to be written again.
    checkpointed_point = limited ? kNoOffset : opening.recovery_point;
    written_point = std::min(opening.recovery_point, end);
    opened_clean = clean && !epochs_dirty;
    if (opened_clean) active().active->indexes_dirty = false;
    opened_end = end;
    co_return co_await remove_deleted_files(Instant::never());
}

}  // namespace sealane::broker
