#pragma once
// PartitionLog: the log of one partition on disk, as a queue of batches with offsets. A shell: it
// performs file operations in the order that the cores beside it decide (README.md lists them).
//
// One shard owns it; every call is made there. Calls may overlap: appends, truncations, rolls and
// deletions queue up and run one after another in call order, reads go on beside them.
// Destroying a log that was not closed is a crash: nothing is written.
//
// Durability: end_offset() is the page cache, durable_offset() is what survives a power loss. Every
// append goes into the journal, or starts a sync of its segment. A failed sync, or a failed repair
// of a failed write, takes the log offline with its cause: appends answer kKafkaStorageError, reads
// of what was durable go on. A full or read-only disk does not: the torn part is cut off, the
// append answers kNoSpace, and the next one tries again. Deleting records works on a disk without
// space.

#include "broker/log/checkpoint_text.hpp"
#include "broker/log/cleaning/cleaning.hpp"
#include "broker/log/directory/checkpoint_plan.hpp"
#include "broker/log/directory/disk_budget.hpp"
#include "broker/log/epoch_cache.hpp"
#include "broker/log/log_config.hpp"
#include "broker/log/log_state.hpp"
#include "broker/log/retention_plan.hpp"
#include "common/base/buffer.hpp"
#include "common/runtime/task_group.hpp"
#include "common/runtime/world.hpp"

#include <functional>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

namespace sealane::broker {

class DiskSpace;
class FileCache;
class Journal;
class SegmentFiles;
class TailCache;

// What the logs of one data directory and one shard share.
struct LogShared {
    runtime::World& world;
    FileCache& file_cache;
    TailCache& tail_cache;
    DiskSpace* disk = nullptr;   // null: appends may fill the disk
    Journal* journal = nullptr;  // null: every log syncs its own segments
    runtime::ShardId owner = runtime::kFirstShard;
};

// How small appends become durable.
enum class SyncPath : std::uint8_t {
    kJournal,
    kUrgent,  // by a sync of the segment that waits for no other log
};

struct LogOpening {
    std::string directory;  // of this partition; made when absent
    TopicPartition topic_partition;
    Uuid topic_id;  // zero: take it from partition.metadata, where it must then be
    std::optional<PartitionMetadata> metadata;  // that file, if the caller has read it
    LogConfig config;
    // From the checkpoint of the data directory: everything below was durable.
    Offset recovery_point{0};
    // Newer than the recovery point, and without its indexes: records below it were durable, so
    // that their absence is damage. Recovery begins at the recovery point all the same.
    Offset promised{0};
    Offset purged_to{0};      // from the data directory, in case log-bounds is missing or outdated
    bool clean_stop = false;  // the last process closed every log: nothing to scan
    RecoveryLimits limits;
    ReserveAccess reserve_access = ReserveAccess::kNone;
    SyncPath sync_path = SyncPath::kJournal;
    // Told when the recovery point could move a long way; must not suspend.
    std::function<void()> ask_for_checkpoint;
    // Outlive the log.
    std::vector<LogState*> states;
};

struct AppendOutcome {
    enum class Kind : std::uint8_t {
        kAppended,
        kDuplicate,           // the offsets are those of the first append
        kUnexpectedPosition,  // append_as_is: nothing written; continue at `expected`
    };
    Kind kind = Kind::kAppended;
    Offset base_offset = kNoOffset;
    Offset last_offset = kNoOffset;
    WallTime append_time;     // set with LogAppendTime only
    Offset log_start_offset;  // as of now
    Offset expected;          // the log end now
};

// Whether batches that keep their offsets may leave holes (sources that were compacted have some).
enum class OffsetGaps : std::uint8_t { kRefused, kAllowed };

struct LogRead {
    Offset from;
    std::size_t max_bytes = 1U << 20U;
    Offset up_to;              // whole batches that end below this offset only
    bool at_least_one = true;  // the first batch even when larger than max_bytes
    bool to_be_sent = false;   // nobody looks at the records: they may be stretches of files
};
struct LogReadOutcome {
    // Whole batches; the first one contains `from` or is the next after a hole.
    BufferChain records;
    // Where to read on; `from` when there was nothing.
    Offset next_offset;
};

// Where a replica's own segments begin. The offsets between the log start and this one are only in
// the tier.
struct LocalStart {
    Offset offset;
};

// How much of a tiered log stays on the disk; -1: no limit.
struct LocalRetention {
    std::int64_t ms = -1;
    std::int64_t bytes = -1;
};

struct StateSnapshot {
    std::string suffix;
    BufferSlice bytes;
};

// What a log needs to continue after a segment of the tier.
struct TierBoundary {
    TierBounds bounds;
    LocalStart start;
    Offset rewritten_to;
    EpochCache epochs;
    std::vector<StateSnapshot> snapshots;
};

// The offsets that a scrub has yet to read.
struct ScrubRange {
    Offset next{0};
    Offset end{INT64_MAX};
};

struct TimestampOffset {
    Offset offset;
    WallTime timestamp;
    LeaderEpoch epoch;
};

// Digest of the batches that lie wholly in a range: equal on two logs exactly when they hold the
// same batches there (offsets, leader epochs, lengths and CRCs). Topic ids take no part.
struct RangeDigest {
    std::array<std::uint8_t, 16> hash{};
    std::uint64_t batches = 0;
    std::uint64_t bytes = 0;
    Offset first_offset = kNoOffset;  // of the first batch in the range
    Offset next_offset = kNoOffset;   // after the last batch in the range
    friend bool operator==(const RangeDigest&, const RangeDigest&) = default;
};

// Told synchronously, on the shard; must not suspend. Outlives the log or is taken off.
class LogListener {
 public:
    virtual ~LogListener() = default;
    virtual void on_durable(Offset durable_offset) = 0;
    virtual void on_offline(const Error& cause) = 0;
    // The states were made from a damaged batch and may be wrong. Also told to who comes later.
    virtual void on_damage(const Error& cause) = 0;
};

// Plain counters, for metrics.
struct LogFigures {
    std::uint64_t appends = 0;
    std::uint64_t appended_bytes = 0;
    std::uint64_t appended_batches = 0;
    std::uint64_t reads = 0;
    std::uint64_t read_bytes = 0;
    std::uint64_t tail_hits = 0;  // reads served from memory
    std::uint64_t syncs = 0;
    std::uint64_t rolls = 0;
    std::uint64_t refused_no_space = 0;
    std::uint64_t corrupt_reads = 0;
    std::uint64_t recovered_bytes = 0;  // scanned when the log was opened
    std::uint64_t cut_bytes = 0;        // torn tail cut off when the log was opened
    std::uint64_t cleanings = 0;        // that ended well
    std::uint64_t cleaned_bytes = 0;    // read to be written again
    std::uint64_t kept_bytes = 0;       // of them, written
    std::uint64_t dropped_records = 0;  // by cleaning
};

class PartitionLog {
 public:
    // Opens and, after an unclean stop, recovers. Errors: kCorrupt names file, position and what
    // to do; kIo, kNoSpace; kInconsistentTopicId when the directory belongs to another topic id.
    // A batch that is damaged below the recovery point does not fail the opening: the log is then
    // offline (offline_cause()), readable up to the damage.
    [[nodiscard]] static runtime::Task<Result<std::unique_ptr<PartitionLog>>> open(
        LogShared shared, LogOpening opening
    );
    ~PartitionLog();
    PartitionLog(const PartitionLog&) = delete;
    PartitionLog& operator=(const PartitionLog&) = delete;

    // Appends one or more validated batches; all or none. Each slice holds whole batches. The
    // caller gives the bytes away: base offset, leader epoch and, with LogAppendTime, the
    // timestamps are written into them. Errors: kRecordListTooLarge (a batch of more than
    // segment.bytes), kNoSpace, kKafkaStorageError (offline), kStopped, and what LogState::admit
    // refuses with. `time` replaces the wall clock for LogAppendTime.
    [[nodiscard]] runtime::Task<Result<AppendOutcome>> append(
        BufferChain batches,
        LeaderEpoch epoch,
        AppendOrigin origin,
        std::optional<WallTime> time = std::nullopt
    );
    // Appends batches that have their offsets and leader epochs. The first must start at the log
    // end (later with kAllowed), else the outcome is kUnexpectedPosition. Checks length, magic, CRC
    // and order itself: kCorruptMessage. Leader epochs go into the epoch cache. `access` applies
    // where it is more than the log's own.
    [[nodiscard]] runtime::Task<Result<AppendOutcome>> append_as_is(
        BufferSlice batches, OffsetGaps gaps, ReserveAccess access = ReserveAccess::kNone
    );

    // kOffsetOutOfRange below the local start and above the log end; nothing at the end. kCorrupt:
    // the stored batch fails its checksum or is not what was written there.
    [[nodiscard]] runtime::Task<Result<LogReadOutcome>> read(LogRead request);
    // The first record below `up_to` whose timestamp is at or after `at`.
    [[nodiscard]] runtime::Task<Result<std::optional<TimestampOffset>>> offset_for_timestamp(
        WallTime at, Offset up_to
    );
    // The (first) record with the largest timestamp; nothing when the log is empty.
    [[nodiscard]] runtime::Task<Result<std::optional<TimestampOffset>>> max_timestamp_record();
    // Where the segment that holds `at` ends; the log end for the last one.
    [[nodiscard]] Offset segment_end(Offset at) const;
    // Reads digest entries, not records. It continues the digest `before`.
    [[nodiscard]] runtime::Task<Result<RangeDigest>> digest_of_range(
        Offset from, Offset to, RangeDigest before = {}
    );

    // Runs the scan over the history of one of the log's states. kCorrupt means that a history file
    // and its segment are both damaged.
    [[nodiscard]] runtime::Task<Status> scan_history(const LogState& state, HistoryScan scan);
    // The aborted transactions with an offset in [from, to), in the order of their markers. Also
    // fails with kOffsetOutOfRange if the local start has passed `from`.
    [[nodiscard]] runtime::Task<Result<std::vector<AbortedRange>>> aborted_in(
        Offset from, Offset to
    );
    // The offsets in [from, to), without those that a history knows to hold no record.
    [[nodiscard]] runtime::Task<Result<std::int64_t>> count_records(Offset from, Offset to);

    // Re-reads every segment: checksums, order, and the digest chain where it is there. How
    // many bytes that were. kCorrupt names file and position; the disk's errors. `pace` is awaited
    // now and then with the bytes read since; false ends early.
    [[nodiscard]] runtime::Task<Result<std::uint64_t>> scrub(LogPace pace);
    // The same for a range, whose end is first lowered to the log end. `next` follows the reading.
    [[nodiscard]] runtime::Task<Result<std::uint64_t>> scrub(ScrubRange& range, LogPace pace);
    // The base offsets of the segments that have failed a read or a check since the log was opened.
    [[nodiscard]] const std::set<Offset>& suspect_segments() const;
    // kCorrupt if a segment's file is missing, too short or another one. Files that are still open
    // are written back, and the log then goes offline.
    [[nodiscard]] runtime::Task<Status> check_files();

    // What compaction has to do here below `bound` (the last stable offset). Nothing is due when
    // the topic is not compacted or the log is offline.
    [[nodiscard]] runtime::Task<Result<CleaningDue>> cleaning_due(WallTime now, Offset bound);
    // Compacts sealed segments (cleanup.policy=compact): of every key the latest value stays, at
    // its offset; appends and reads go on meanwhile. One at a time. Errors: kCorrupt (as scrub;
    // nothing is changed), kOutOfBounds (one batch has more keys than the map holds), the disk's; a
    // failure between old and new takes the log offline, and the next opening completes it.
    [[nodiscard]] runtime::Task<Result<CleaningResult>> clean(CleaningOrder order);
    // The purge offset (common/kafka/records/purge_offset.hpp).
    [[nodiscard]] Offset purged_to() const;
    // Call this before appending batches that were read from a log with this purge offset. An empty
    // log adopts it. kOffsetOutOfRange: this log has missed a purge, and must be copied again.
    [[nodiscard]] runtime::Task<Status> follow_purges(Offset source_purged_to);
    // A replica or a link reads from this offset. Nothing ahead of it is purged while it continues.
    void note_copy_read(Offset from);

    // A new leadership writes from the log end on; that is durable before its first record is
    // written.
    [[nodiscard]] runtime::Task<Status> start_epoch(LeaderEpoch epoch);
    // Forgets epochs that began at the log end: nothing of them is in the log. For a replica that
    // stops leading. That is durable before the next record is written.
    [[nodiscard]] runtime::Task<Status> forget_empty_epochs();
    // Until it is ready, an append first waits for prepare_for_writes(), which saves the epochs.
    [[nodiscard]] bool is_ready_for_writes() const;
    [[nodiscard]] runtime::Task<Status> prepare_for_writes();
    [[nodiscard]] const EpochCache& epochs() const;
    [[nodiscard]] EpochEnd end_offset_for_epoch(LeaderEpoch epoch) const;

    // Cuts every batch that ends at or after `end`; durable when it returns. Not below the local
    // start.
    [[nodiscard]] runtime::Task<Status> truncate_to(Offset end);
    // Drops everything and starts an empty log at `start`.
    [[nodiscard]] runtime::Task<Status> restart_at(Offset start);
    // Raises the log start (never above the log end; never back) and deletes segments below it;
    // durable when it returns. kOffsetOutOfRange above the log end.
    [[nodiscard]] runtime::Task<Status> delete_records(Offset new_start);
    // Applies retention by time and size up to the high watermark: whole segments, oldest first.
    // Returns how many segments went. Nothing goes unless `tiered` describes all segments from the
    // log start to the local start.
    [[nodiscard]] runtime::Task<Result<std::size_t>> apply_retention(
        WallTime now,
        Offset high_watermark,
        LogHold hold = {},
        std::vector<SegmentFacts> tiered = {}
    );
    // Where the log would start after retention if all its records were committed.
    [[nodiscard]] runtime::Task<Result<Offset>> expired_end(WallTime now, LogHold hold = {});
    // Deletes the active segment if all its records are below the log start.
    [[nodiscard]] runtime::Task<Status> delete_emptied_segment();
    // The batch whose timestamp, more than an hour ahead, stopped the last run of retention.
    [[nodiscard]] const std::optional<TimestampOffset>& future_record() const;
    // Starts a new segment now (unless the active one is empty).
    [[nodiscard]] runtime::Task<Status> roll();
    // When every append that was called for before has ended, one way or the other.
    [[nodiscard]] runtime::Task<void> finish_appends();

    // The end of the segment that holds `from`, once that is sealed, trusted and durable without
    // the journal, and its snapshots are written.
    [[nodiscard]] std::optional<Offset> finished_end(Offset from) const;
    // Makes the indexes and the digest of a copy as this log makes its own.
    [[nodiscard]] SegmentFiles indexer() const;
    [[nodiscard]] std::string_view history_suffix(const LogState& state) const;
    // Those of all states, or none if one is missing or does not load.
    [[nodiscard]] runtime::Task<std::vector<StateSnapshot>> read_snapshots(Offset at);
    // The last one that was saved; empty if there is none.
    [[nodiscard]] std::string_view tier_commit() const;
    [[nodiscard]] runtime::Task<Status> save_tier_commit(std::string commit);
    // The tier has nothing below `start`. Raises the log start, at most to the local start.
    void note_tier_start(Offset start);
    // Starts a new segment if the active one has outlived or outgrown the local retention.
    [[nodiscard]] runtime::Task<Status> roll_if_outlived(WallTime now, LocalRetention keep);
    // Where the local segments may begin if the tier has the records below `covered`.
    [[nodiscard]] runtime::Task<Result<LocalStart>> locally_expired_end(
        WallTime now, LocalRetention keep, Offset covered
    );
    // Saves the commit, and then deletes the segments below `start`. The log start stays.
    [[nodiscard]] runtime::Task<Status> drop_tiered_segments(LocalStart start, std::string commit);
    // For a log that lacks its first segments, when the tier has all offsets up to the local start.
    [[nodiscard]] runtime::Task<Status> replace_first_segments(TierBounds tier);
    // Drops everything, and continues after the boundary.
    [[nodiscard]] runtime::Task<Status> restart_from(TierBoundary boundary);

    // Waits until everything below `offset` is durable. kDeadlineExceeded, kKafkaStorageError.
    [[nodiscard]] runtime::Task<Status> wait_synced(Offset offset, Instant deadline);
    // Makes what is there now durable, whatever sealane.flush says.
    [[nodiscard]] runtime::Task<Status> sync();
    // Begins to sync what is there and to save the states as they are: recovery then need not go
    // back to the beginning of the active segment.
    [[nodiscard]] runtime::Task<void> snapshot();
    // Of the last one, or the opening. Nothing lies above it while no other can be taken.
    [[nodiscard]] SnapshotFacts snapshot_facts() const;
    [[nodiscard]] bool has_deleted_files() const;
    // Removes files whose file.delete.delay.ms has passed. Called by LogDirectory.
    [[nodiscard]] runtime::Task<Status> remove_deleted_files(Instant now);
    // Whether anything became durable or was cut since the last prepare_checkpoint().
    [[nodiscard]] bool needs_checkpoint() const;
    // About so much lies above the point that the last prepare_checkpoint() returned.
    [[nodiscard]] std::uint64_t bytes_above_checkpoint() const;
    // Saves what recovery needs and returns the recovery point that may be written into the
    // checkpoint of the data directory; note_checkpointed() once that file is durable. One at a
    // time; appends go on meanwhile.
    [[nodiscard]] runtime::Task<Result<Offset>> prepare_checkpoint();
    [[nodiscard]] runtime::Task<Status> note_checkpointed();
    // Writes everything out (data, indexes, digest, snapshots) and ends, when every operation under
    // way has ended (those that wait end with kStopped). Afterwards only the observers work. The
    // data directory may then note a clean stop if all logs closed well.
    // An active segment of fewer than `snapshot_from` bytes gets no snapshots: it is read again.
    [[nodiscard]] runtime::Task<Status> close(std::uint64_t snapshot_from = 0);

    void set_config(const LogConfig& config);
    void set_listener(LogListener* listener);  // null: none

    [[nodiscard]] const LogConfig& config() const;
    [[nodiscard]] const TopicPartition& topic_partition() const;
    [[nodiscard]] const Uuid& topic_id() const;
    [[nodiscard]] WallTime created() const;  // see PartitionMetadata
    [[nodiscard]] const std::string& directory() const;
    [[nodiscard]] Offset log_start_offset() const;
    // Reads, searches, digests, histories and truncations reach back to here.
    [[nodiscard]] LocalStart local_start() const;
    [[nodiscard]] Offset end_offset() const;      // of the next record
    [[nodiscard]] Offset durable_offset() const;  // everything below survives a power loss
    // Below end_offset() after an unclean stop: what recovery found from there on has good
    // checksums, but nothing tells whether it is all that was written (a disk that dropped or
    // misplaced a write leaves no trace). Checkpoints stay below it, so that another stop changes
    // nothing. Otherwise the log end.
    [[nodiscard]] Offset trusted_end() const;
    // Below it compaction has done its work.
    [[nodiscard]] Offset first_dirty_offset() const;
    // Batches below it may have been rewritten, here or before they came here: another replica may
    // hold the same records in other batches, or older values too.
    [[nodiscard]] Offset rewritten_end() const;
    // The records below `end` are what they have to be: a leader has the same, or this log leads
    // and there is nothing to compare it with.
    void trust_to(Offset end);
    // Lowers trusted_end() to the first batch that compaction has not rewritten.
    void distrust();
    [[nodiscard]] std::uint64_t size_bytes() const;
    [[nodiscard]] std::size_t segment_count() const;
    [[nodiscard]] const std::optional<Error>& offline_cause() const;
    // Whether the log is offline only because a resource ran out in the middle of an operation. No
    // sync has failed then, and opening the log again recovers every record.
    [[nodiscard]] bool is_offline_by_shortage() const;
    // Whether the opening found the first segment above the saved log start.
    [[nodiscard]] bool lacks_first_segments() const;
    [[nodiscard]] const LogFigures& figures() const;

    // Every other call must hold this shard. Long work, such as a cleaning, moves there by itself.
    [[nodiscard]] runtime::ShardId owner() const { return inner_.owner; }

 private:
    struct Inner;
    struct OwnedInner {
        runtime::ShardId owner;
        std::unique_ptr<Inner> inner;
        Inner& operator*() const { return *operator->(); }
        Inner* operator->() const {
            SEALANE_ASSERT(runtime::holds_shard(owner));
            return inner.get();
        }
    };
    explicit PartitionLog(std::unique_ptr<Inner> inner);
    OwnedInner inner_;
};

}  // namespace sealane::broker
