#pragma once
// The inside of PartitionLog: its state and its operations, which stand in one file per concern
// (log_open, log_recover, log_append, log_sync, log_journal, log_checkpoint, log_read, log_search,
// log_cut, log_clean). Only they include this.
//
// A  segments are in base offset order, the last one is active; `end` is the active one's end.
// B  log_start <= local_start <= end, segment_synced <= durable <= end; only a truncation moves
// them back. C  only the holder of the turn changes segments, end, local_start or epochs. D  after
// an await, readers compare `cuts`: when it changed, what they read may be gone. E  whatever
// removes or replaces segments also holds the history turn. It takes that after the
//    turn, and does not call wait_sync_idle() while it holds it.
// F  end_generation() precedes every truncation or replacement of a segment.

#include "broker/log/checkpoint_text.hpp"
#include "broker/log/cleaning/cleaning_plan.hpp"
#include "broker/log/partition_log.hpp"
#include "broker/log/segment/segment.hpp"
#include "broker/log/tail_cache.hpp"
#include "common/kafka/records/record_batch.hpp"
#include "common/runtime/on_shard.hpp"
#include "common/runtime/turn_lock.hpp"

#include <array>
#include <span>

namespace sealane::broker {

class DigestReader;
class JournalGeneration;
class TransactionRemains;

using SegmentPtr = std::shared_ptr<Segment>;

struct PartitionLog::Inner {
    Inner(LogShared with, LogOpening how);

    template <class T>
    runtime::Task<T> on_owner(runtime::Task<T> work) {
        return runtime::on_shard(shared.world, shared.owner, [work = std::move(work)]() mutable {
            return std::move(work);
        });
    }
    ~Inner();

    // log_open.cpp
    runtime::Task<Status> open();
    runtime::Task<Status> read_directory();
    // What open() has found while it runs, and what is there afterwards.
    runtime::Task<Result<std::vector<runtime::DirectoryEntry>>> list_files();
    [[nodiscard]] bool was_found(std::string_view name) const;
    runtime::Task<Status> check_metadata();
    runtime::Task<Status> read_bounds();
    runtime::Task<Status> read_epochs();
    runtime::Task<Status> add_segment(Offset base);
    runtime::Task<Status> close(std::uint64_t snapshot_from);
    runtime::Task<Status> save_epochs();
    runtime::Task<Status> save_deferred_epochs();
    runtime::Task<Status> note_empty_epochs(bool have_changed);
    runtime::Task<Status> save_bounds(LogBounds next);
    runtime::Task<Status> save_rewritten();
    runtime::Task<void> try_to_save_log_start();
    void rebuild_epochs();
    runtime::Task<bool> epochs_fit_digest();
    // Compaction elsewhere leaves holes, batches with fewer records than offsets, and horizons.
    void note_thinned(const kafka::RecordBatchView& batch) {
        const bool whole = batch.record_count() == batch.last_offset_delta() + 1 &&
                           !batch.attributes().has_delete_horizon();
        if (batch.base_offset() > end || !whole) {
            rewritten_to = std::max(rewritten_to, batch.next_offset());
        }
    }

    // log_recover.cpp
    runtime::Task<Status> recover();
    runtime::Task<Status> recover_segments(std::size_t first, Offset trusted);
    runtime::Task<Result<bool>> begin_scan(
        SegmentPtr segment, Offset trusted, DigestReader& written
    );
    bool leads_across(const kafka::RecordBatchView& batch) const;
    runtime::Task<Status> scan_segment(
        SegmentPtr segment, Offset trusted, bool check_crc, Offset stop_at = Offset(INT64_MAX)
    );
    runtime::Task<Status> handle_damage(std::size_t at, std::uint64_t position, std::string why);
    runtime::Task<Status> cut_damage(std::size_t at, std::uint64_t position, bool set_aside);
    runtime::Task<Status> write_again();
    runtime::Task<Status> settle_opened(bool clean);

    // log_states.cpp
    // `checked_from`: the checksums of the batches from there on were compared just now.
    runtime::Task<Status> restore_states(Offset checked_from = Offset(INT64_MAX));
    // Fails if the damage may have changed the outcome of a transaction.
    [[nodiscard]] Status note_replayed_damage(const Segment& segment, const std::string& what);
    // Such states must not outlast a repair, so they are neither saved nor used for compaction.
    [[nodiscard]] bool may_have_wrong_states() const;
    // Returns the offset from which the log must be replayed into the state.
    runtime::Task<Result<Offset>> restore_snapshot(LogState& state, std::vector<Offset> candidates);
    [[nodiscard]] static std::vector<Offset> snapshots_in(
        std::span<const runtime::DirectoryEntry> entries, const LogState& state, Offset last
    );
    // Takes history entries out of the memory while a snapshot is converted.
    using DrainHistory = std::function<runtime::Task<void>()>;
    runtime::Task<Offset> load_newest_snapshot(
        LogState& state, std::vector<Offset> candidates, DrainHistory drain
    );
    runtime::Task<Status> load_snapshot(LogState& state, std::string name, DrainHistory drain);
    // At a roll or the end: the states, and the files that they keep beside the segment.
    void take_snapshots(Offset at);
    void queue_states(Offset at);
    void snapshot_end();
    [[nodiscard]] SnapshotFacts snapshot_facts() const;
    [[nodiscard]] bool is_segment_base(Offset offset) const;
    runtime::Task<void> replace_interim_snapshots(Offset at, std::string_view suffix);
    // Of the files that states keep beside a segment: they go when it goes.
    [[nodiscard]] std::vector<std::string> state_suffixes() const;
    [[nodiscard]] std::vector<std::string> history_suffixes() const;
    [[nodiscard]] bool has_snapshot_to_write() const;
    runtime::Task<bool> save_snapshot(const LogState& state, Offset at, BufferSlice bytes);
    runtime::Task<void> write_snapshot();
    runtime::Task<Status> remove_snapshots_above(Offset end);
    runtime::Task<Status> remove_segment_files(Offset base);
    runtime::Task<void> rewrite_segment_files(Offset base, Offset segment_end);
    runtime::Task<void> write_segment_file(const LogState& state, Offset base, Offset segment_end);

    // log_history.cpp
    class StoredHistory;
    [[nodiscard]] StoredHistory* history_of(const LogState& state) const;
    [[nodiscard]] bool has_history_to_store() const;
    void kick_storing();
    runtime::Task<void> run_storing();
    runtime::Task<void> store_histories();
    void forget_history_files(Offset from, Offset to);
    runtime::Task<Status> scan_history(const LogState& state, HistoryScan scan);
    runtime::Task<Result<std::vector<AbortedRange>>> aborted_in(Offset from, Offset to);

    // log_append.cpp
    runtime::Task<Result<AppendOutcome>> append(
        BufferChain batches, LeaderEpoch epoch, AppendOrigin origin, std::optional<WallTime> time
    );
    runtime::Task<Result<AppendOutcome>> append_as_is(
        BufferSlice batches, OffsetGaps gaps, ReserveAccess access
    );
    Result<std::optional<DuplicateAppend>> admit(AppendOrigin origin);
    // Checks that the append fits a segment and the disk, and rolls if it is due.
    runtime::Task<Status> prepare_append(
        std::size_t bytes,
        Offset last,
        WallTime max_timestamp,
        ReserveAccess access = ReserveAccess::kNone
    );
    enum class OldIndexes : std::uint8_t { kFinish, kAbandon };
    runtime::Task<Status> roll_now(OldIndexes indexes = OldIndexes::kFinish);
    runtime::Task<Status> write(BufferChain batches);
    Status refuse_write(const Error& cause, bool is_undone);
    void note_written(Segment& segment, const runtime::FileStamp& after);
    void note_appended(std::span<const BufferSlice> slices, AppendOrigin origin);
    Status check_usable() const;
    AppendOutcome refused_position() const;

    // log_sync.cpp
    void kick_sync();
    Offset sync_goal() const;
    runtime::Task<void> run_sync();
    runtime::Task<Status> sync_pass();
    runtime::Task<void> note_failed_sync(Error cause);
    runtime::Task<Status> wait_synced(Offset offset, Instant deadline);
    // Also syncs the records that are durable only in the journal.
    runtime::Task<void> wait_sync_idle();
    void advance_durable();
    // After an opening or a truncation, when the log has no generation.
    void reset_durable(Offset synced);
    void note_durable_change();
    std::uint64_t listed_as_changed = 0;  // for DiskSpace
    void go_offline(Error cause);
    void trust_to(Offset to) {
        trusted_to = std::max(trusted_to, to);
        if (trusted_to >= end) trusted_to = Offset(INT64_MAX);
    }

    // log_journal.cpp
    class Generation;
    [[nodiscard]] bool uses_journal() const;
    runtime::Task<void> begin_generation(std::size_t bytes);
    // Needs the turn. Afterwards no sync is in flight, and no replay changes the segments.
    runtime::Task<Status> end_generation();
    // `bytes` were just appended at that position of the active segment.
    void journal_append(std::span<const BufferSlice> bytes, std::uint64_t position);
    void note_bypass();
    void sync_journaled();

    // log_checkpoint.cpp
    // Of the sealed segments; the active one when all of theirs are synced.
    [[nodiscard]] std::size_t first_unsynced_indexes() const;
    [[nodiscard]] bool has_indexes_to_sync() const;
    void kick_saving();
    runtime::Task<void> run_saving();
    runtime::Task<Status> sync_indexes(SegmentPtr segment);
    [[nodiscard]] Offset recovery_point() const;
    [[nodiscard]] std::uint64_t bytes_above_checkpoint() const;
    runtime::Task<Result<Offset>> prepare_checkpoint();
    runtime::Task<Status> note_checkpointed();

    // log_read.cpp
    static constexpr std::size_t kWorthAStretch = 256U << 10U;
    runtime::Task<Result<LogReadOutcome>> read(LogRead request);
    std::optional<LogReadOutcome> read_tail(const LogRead& request);
    // next_offset is kNoOffset when the segment has no more; `from`: what is next does not fit.
    runtime::Task<Result<LogReadOutcome>> read_segment(SegmentPtr segment, LogRead request);
    runtime::Task<Result<std::uint32_t>> start_position(SegmentPtr segment, Offset from);
    // Of the batch that is next from there on, where no search is needed.
    std::optional<std::uint32_t> known_position(const Segment& segment, Offset from) const;
    // Without `planned` batches, it searches the segment for the ones that answer the request.
    runtime::Task<Result<LogReadOutcome>> read_batches(
        SegmentPtr segment, LogRead request, std::vector<BatchFacts> planned
    );
    Error note_failed_check(Error cause);
    // `found` was read between the two stamps. False: the file changed or was closed meanwhile.
    static bool note_verified(
        Segment& segment,
        VerifiedRun found,
        const runtime::FileStamp& before,
        const runtime::FileStamp& after
    );
    std::size_t segment_index(Offset offset) const;
    void remember_position(
        Offset next, const Segment& segment, std::uint64_t position, std::uint32_t batch_size = 0
    );

    // log_stretch.cpp; nothing: the records have to be read.
    runtime::Task<Result<std::optional<LogReadOutcome>>> read_stretch(
        SegmentPtr segment, LogRead request
    );

    // log_check_ahead.cpp; `next`: what a reader of that segment will probably ask for.
    void start_checking_ahead(const SegmentPtr& segment, const LogRead& next);
    void repay_check_ahead(std::size_t bytes);
    runtime::Task<Status> check_ahead(SegmentPtr segment, LogRead request);

    // log_search.cpp
    runtime::Task<Result<std::optional<TimestampOffset>>> offset_for_timestamp(
        WallTime at, Offset up_to
    );
    runtime::Task<Result<std::optional<TimestampOffset>>> search_timestamp(
        WallTime at, Offset up_to
    );
    runtime::Task<Result<std::optional<TimestampOffset>>> max_timestamp_record();
    runtime::Task<Result<WallTime>> largest_timestamp();
    runtime::Task<Result<RangeDigest>> digest_of_range(Offset from, Offset to, RangeDigest digest);

    // log_check_files.cpp
    runtime::Task<Status> check_files();
    runtime::Task<std::vector<SegmentPtr>> segments_without_files();
    runtime::Task<bool> is_replaced(SegmentPtr segment);
    runtime::Task<Status> rescue(std::vector<SegmentPtr> missing);
    runtime::Task<Status> write_back(SegmentPtr segment);

    // log_scrub.cpp
    static constexpr std::uint64_t kScrubStep = 256U << 10U;
    runtime::Task<Result<std::uint64_t>> scrub(ScrubRange& range, LogPace pace);
    // Adds to `total` what it reads. kStopped: the pace has ended the scrub.
    runtime::Task<Status> scrub_segment(
        SegmentPtr segment, ScrubRange& range, const LogPace& pace, std::uint64_t& total
    );

    // log_clean.cpp
    struct Cleaning;  // one that is under way
    // `facts`: of the sealed segments that may be touched.
    runtime::Task<Result<DirtyRange>> find_dirty_range(
        WallTime now, Offset bound, std::vector<CleaningSegment>& facts
    );
    runtime::Task<Result<CleaningResult>> clean(CleaningOrder order);
    // The steps: kStopped when the pace or somebody who took records away ends the cleaning.
    runtime::Task<Status> pace_cleaning(Cleaning& work, std::uint64_t bytes);
    [[nodiscard]] Status goes_on(const Cleaning& work) const;
    runtime::Task<Status> clean_groups(Cleaning& work);
    runtime::Task<Status> map_keys(Cleaning& work);
    runtime::Task<Result<bool>> map_segment(
        Cleaning& work, TransactionRemains& transactions, std::size_t at
    );
    runtime::Task<Status> write_group(Cleaning& work, std::size_t at, std::size_t count);
    runtime::Task<Status> write_segment(Cleaning& work, SegmentPtr segment);
    runtime::Task<Status> clean_batch(Cleaning& work, kafka::RecordBatch batch);
    runtime::Task<Status> write_cleaned(Cleaning& work, BufferSlice batch);
    runtime::Task<Status> write_held(Cleaning& work);
    [[nodiscard]] bool begins_epoch(const kafka::RecordBatchView& batch) const;

    // log_clean_history.cpp
    runtime::Task<Status> prepare_histories(Cleaning& work);
    void begin_histories(Cleaning& work, Offset base, Offset group_end);
    runtime::Task<Result<std::optional<Announcement>>> clean_announcement(
        Cleaning& work, kafka::RecordBatch control
    );

    // log_purge.cpp
    runtime::Task<Status> follow_purges(Offset source_purged_to);
    // Raises the purge offset for the group that was just written. kStopped: a copy has begun to
    // read meanwhile, and needs what the group lacks.
    runtime::Task<Status> save_purges(Cleaning& work);
    runtime::Task<Status> forget_purged_aborts(LogState& state);
    runtime::Task<Result<std::vector<Offset>>> find_purged(
        SegmentPtr segment, std::vector<Offset> markers
    );

    // log_clean_swap.cpp
    runtime::Task<Status> put_in_place(Cleaning& work, std::size_t at, std::size_t count);
    runtime::Task<Status> swap_files(std::string name, std::span<const SegmentPtr> old);
    runtime::Task<Status> place_files(std::string name);
    // True: something was there, and the directory has changed.
    runtime::Task<Result<bool>> settle_cleanings(std::span<const runtime::DirectoryEntry> entries);
    runtime::Task<Status> complete_cleaning(std::string name, Offset base, Offset group_end);
    runtime::Task<void> wait_swapped();

    // log_cut.cpp
    runtime::Task<Status> truncate_to(Offset to);
    void begin_cut();
    void end_cut();
    runtime::Task<Result<bool>> would_end_below_start(Offset to);
    runtime::Task<Status> truncate_active(Offset to);
    runtime::Task<Status> leave_lent_file();
    runtime::Task<Status> restart_at(Offset start);
    runtime::Task<Status> restart_in_turn(Offset start);
    runtime::Task<Status> drop_last_segments(std::size_t keep);
    runtime::Task<Status> raise_log_start(Offset start);
    void note_log_start(Offset start);
    void note_local_start(Offset start);
    // Raises the log start and deletes the sealed segments below it, also on a disk without space.
    runtime::Task<Status> delete_below(Offset start);
    // Deleting a segment would end the cleaning, so the files wait for it unless space is short.
    [[nodiscard]] bool defers_deletions() const;
    runtime::Task<Status> delete_without_space(Offset start);
    // Seals the active segment, which the caller deletes next.
    runtime::Task<Status> roll_to_delete();
    [[nodiscard]] std::size_t sealed_below(Offset offset) const;
    runtime::Task<Status> drop_first_segments(std::size_t count);
    runtime::Task<Result<RetentionPlan>> retention_plan(
        WallTime now, Offset high_watermark, LogHold hold, std::span<const SegmentFacts> tiered = {}
    );
    void note_oldest_kept(const Segment* segment, WallTime now);
    runtime::Task<Result<std::size_t>> apply_retention(
        WallTime now, Offset high_watermark, LogHold hold, std::vector<SegmentFacts> tiered
    );
    runtime::Task<Status> remove_deleted_files(Instant now);

    // log_tier.cpp
    runtime::Task<Result<LocalStart>> locally_expired_end(
        WallTime now, LocalRetention keep, Offset covered
    );
    runtime::Task<Status> drop_tiered_segments(LocalStart start, std::string commit);
    runtime::Task<std::vector<StateSnapshot>> read_snapshots(Offset at);
    runtime::Task<Status> continue_from(TierBoundary boundary);

    // Held by every operation under way: close() ends when all have, so that the log may go.
    class [[nodiscard]] Use {
     public:
        explicit Use(Inner& inner) : inner_(inner) { ++inner_.uses; }
        Use(const Use&) = delete;
        Use& operator=(const Use&) = delete;
        ~Use() {
            if (--inner_.uses == 0 && inner_.closed) inner_.changed.notify_all();
        }

     private:
        Inner& inner_;
    };

    [[nodiscard]] Segment& active() const { return *segments.back(); }
    [[nodiscard]] std::string path(std::string_view name) const {
        return files.directory() + "/" + std::string(name);
    }
    // The next offset after a segment: the base of its successor, or the log end.
    [[nodiscard]] Offset end_of(std::size_t segment) const {
        return segment + 1 < segments.size() ? segments[segment + 1]->base : end;
    }

    LogShared shared;
    LogOpening opening;
    SegmentFiles files;
    runtime::Log log;
    runtime::TaskGroup tasks;
    runtime::TurnLock turns;
    runtime::TurnLock history_turns;
    runtime::Event changed;  // durable, offline, syncing, saving, checkpointing, checking_ahead
    LogTail tail;

    std::optional<std::vector<runtime::DirectoryEntry>> found_files;  // while it opens
    std::vector<SegmentPtr> segments;
    std::vector<std::unique_ptr<StoredHistory>> histories;
    EpochCache epochs;
    bool epochs_dirty = false;
    // The file differs only in epochs without records, which an opening drops anyway: it has to be
    // right before the next record is written, and no sooner.
    bool epochs_deferred = false;
    LogBounds bounds;  // as in the file
    Offset log_start{0};
    // The segments and the states begin here. It is above log_start only with a tier, and then at
    // the first segment's base.
    Offset local_start{0};
    Offset end{0};
    Offset durable{0};
    Offset segment_synced{0};  // durable without the journal
    Offset bypassed_end{0};    // every append above it has a journal entry
    Offset journaled_end{0};   // of the generation's last durable entry
    static constexpr Offset kUnmarked{INT64_MAX};
    Offset marked_from = kUnmarked;  // where the oldest generation that has a marker began
    std::shared_ptr<JournalGeneration> generation;
    Offset trusted_to{INT64_MAX};  // of PartitionLog::trusted_end(); max: everything
    Offset rewritten_to{0};        // of PartitionLog::rewritten_end(); bounds has the saved one
    Offset sync_requested{0};      // by wait_synced and sync, whatever the flush mode
    bool syncing = false;
    bool saving = false;             // indexes of sealed segments, and snapshots
    bool storing = false;            // history entries, into their files
    bool checkpointing = false;      // indexes of the active one are being synced
    bool directory_dirty = false;    // a name was made that is not durable yet
    Offset scanned_from{INT64_MAX};  // recovery found the batches from here on
    Offset opened_end = kNoOffset;
    bool opened_clean = false;  // nothing was written when it was opened
    bool lacks_first_segments = false;
    bool rescan_all = false;  // recovery must look at every batch
    bool unsynced = false;    // a sync has failed, now or when the log was last open
    bool closed = false;
    bool cleaning = false;  // one is under way
    bool swapping = false;  // files are between old and new: readers wait
    std::size_t uses = 0;
    std::uint64_t cuts = 0;                 // how often records were taken away
    std::uint64_t checkpointed_cuts = 0;    // `cuts` when the last checkpoint was prepared
    Offset checkpointed_point = kNoOffset;  // what that one returned
    Offset written_point{0};                // and what the data directory's file holds at least
    std::optional<Error> offline;
    std::optional<Error> replayed_damage;  // the first damaged batch that went into the states
    std::optional<TimestampOffset> future_record;
    LogListener* listener = nullptr;
    LogFigures figures;
    CopyInProgress copy_in_progress;

    // Of the append under way, kept to save allocations.
    std::vector<kafka::RecordBatchView> batches;

    struct Snapshot {
        Offset at;  // what it says is true of what lies below
        const LogState* state;
        // Empty for the file that Kafka's tools expect beside the segment that ends there.
        std::optional<BufferSlice> bytes;
    };
    std::vector<Snapshot> snapshots_to_write;
    // Files that are at no segment's base: each goes when a later one is there.
    std::vector<std::pair<Offset, std::string_view>> interim_snapshots;
    struct LastSnapshot {
        Instant taken;
        std::uint64_t size = 0;         // of all states; zero when it was not taken by this process
        std::uint64_t bytes_above = 0;  // of the log
    };
    LastSnapshot last_snapshot;
    struct DeletedFile {
        std::string path;
        Instant remove_at;
    };
    std::vector<DeletedFile> deleted;
    // Where sequential readers go on: (offset, segment, position).
    struct Hint {
        Offset next = kNoOffset;
        Offset segment_base;
        std::uint32_t position = 0;
        std::uint32_t batch_size = 0;  // 0 if it is not known
    };
    std::array<Hint, 4> hints;
    std::size_t next_hint = 0;
    Offset checking_ahead = kNoOffset;  // from where, while it goes on
    std::size_t check_ahead_debt = 0;   // in bytes; see log_check_ahead.cpp
    std::set<Offset> suspect_segments;
};

}  // namespace sealane::broker
