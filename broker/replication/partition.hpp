#pragma once
// Partition: one replica of one partition. Its log, the states derived from it, and what the log
// alone does not know: this node's role, the high watermark, who waits for either to move.
//
//              lead()                       follow()
//   kNone ----------------> kLeader <-----------------------> kFollower        close(): the end
//
// Visibility: consumers see offsets below the high watermark, those of committed records below the
// last stable offset. What a replica counts for it:
// sealane.flush=synced what fdatasync has made durable; os: its log end. A leader's is the least of
// its in-sync set (partition_leader.hpp), a follower's is its leader's. acks=all is answered when
// it has passed the batch. In a synchronous pair, clients also wait for the standby
// (standby_replica.hpp).
//
// A leadership that ends takes its waiters with it: they get kNotLeaderOrFollower, also when this
// node leads again before they look (reign()).
//
// A partition belongs to the shard owner(). Its identity, role, leader, epoch, reign and config are
// process-wide: any shard may read them, because only kEveryShard changes them.

#include "broker/config/topic_config.hpp"
#include "broker/log/directory/log_directory.hpp"
#include "broker/metadata/image.hpp"
#include "broker/replication/change_feed.hpp"
#include "broker/replication/cluster_clock.hpp"
#include "broker/replication/partition_follower.hpp"
#include "broker/replication/partition_leader.hpp"
#include "broker/replication/partition_tier.hpp"
#include "broker/replication/replica_condition.hpp"
#include "broker/replication/replica_history.hpp"
#include "broker/replication/standby_replica.hpp"
#include "broker/transactions/producer_state.hpp"
#include "common/kafka/records/record_batch.hpp"
#include "common/runtime/event.hpp"
#include "common/runtime/world.hpp"

#include <algorithm>
#include <memory>
#include <optional>
#include <vector>

namespace sealane::broker {

// The states derived from one partition's log. Made before the log is opened, because recovery
// fills them.
struct PartitionStates {
    ProducerState producers;
    // Of other owners (mirrored origins); found by type with Partition::state<T>().
    std::vector<std::unique_ptr<LogState>> others;
    [[nodiscard]] std::vector<LogState*> all();
};

struct ReadResult {
    BufferChain records;  // whole batches; may be empty
    Offset high_watermark;
    Offset last_stable;
    Offset log_start;
    Offset log_end;
    Offset next_offset = kNoOffset;  // after the records; -1: there are none
    enum class Source : std::uint8_t { kDisk, kTier, kRunningDownload };
    Source source = Source::kDisk;

    void take(LogReadOutcome outcome) {
        if (!outcome.records.empty()) next_offset = outcome.next_offset;
        records = std::move(outcome.records);
    }
};

struct LogDescription {
    std::uint64_t size_bytes = 0;
    bool lacks_first_segments = false;
    std::optional<Error> offline_cause;
};

struct CompactionProgress {
    Offset purged_to;
    Offset compacted_to;
};

enum class ReplicaRole : std::uint8_t { kNone, kLeader, kFollower };

// Whose leader epochs a log carries. Elsewhere: a replica link fills it with the source's, and
// leading it begins none of its own.
enum class LogEpochs : std::uint8_t { kOwn, kElsewhere };

// The end of a follower's log that its leader of that epoch does not have.
struct LogTailRange {
    LeaderEpoch leader_epoch;
    Offset from;
    Offset end;
    friend bool operator==(const LogTailRange&, const LogTailRange&) = default;
};

// What the partitions of one node share.
struct ReplicaContext {
    ReplicaContext(runtime::World& with, BrokerId node, Duration lag, LogDirectory& metadata)
        : world(with),
          self(node),
          lag_max(lag),
          isr_wanted(with.waits()),
          facts_changed(with.waits()),
          lacks_room(with.waits()),
          metadata_directory(metadata) {}
    runtime::World& world;
    BrokerId self;
    Duration lag_max;
    runtime::Event isr_wanted;     // a leader has a follower to let in
    runtime::Event facts_changed;  // ReplicaKeeper must judge the replicas again
    runtime::Event lacks_room;     // something did not fit on a disk
    LogDirectory& metadata_directory;
    // Counts whatever may end a replica's fetching without its fetcher having a hand in it: another
    // role, damage, a full disk.
    std::atomic<std::uint64_t> upsets = 0;
    ClusterClock clock;
    [[nodiscard]] WallTime cleanup_time() const {
        return clock.for_cleanup(world.now(), world.wall());
    }
    // A broker that cannot store metadata must not lead on any of its disks.
    [[nodiscard]] bool lacks_space_for_metadata() const {
        return metadata_directory.fullness().is_reserve_used_up;
    }
    // `refused` is the access to the reserve that was not enough.
    void note_full_disk(LogDirectory& directory, ReserveAccess refused) {
        if (directory.offline_cause()) return;
        directory.fullness().is_full = true;
        if (refused >= ReserveAccess::kHalf) directory.fullness().is_reserve_used_up = true;
        ++upsets;
        lacks_room.notify_all();
    }
};

// Since the replica was opened here. What replicas send each other does not count.
struct PartitionTraffic {
    std::uint64_t records_in = 0;
    std::uint64_t bytes_in = 0;
    std::atomic<std::uint64_t> bytes_out = 0;  // any shard may add to it
};

// Each part of a request that names the partition counts once.
struct PartitionRequests {
    std::uint64_t produced = 0;
    std::uint64_t refused_produces = 0;
    std::uint64_t fetches = 0;
    std::uint64_t failed_fetches = 0;  // the log could not be read
};

class Partition final : public LogListener {
 public:
    // One that counts as everything it holds (a log without a known high watermark gives its
    // durable end for one replica, its start for several).
    Partition(
        ReplicaContext& context,
        LogDirectory& directory,
        PartitionLog& log,
        std::unique_ptr<PartitionStates> states,
        Offset high_watermark
    );
    Partition(const Partition&) = delete;
    Partition& operator=(const Partition&) = delete;

    [[nodiscard]] const TopicPartition& id() const { return id_; }
    [[nodiscard]] const Uuid& topic_id() const { return topic_id_; }
    [[nodiscard]] runtime::ShardId owner() const { return owner_; }
    [[nodiscard]] ReplicaRole role() const { return role_; }
    [[nodiscard]] bool leads() const { return role_ == ReplicaRole::kLeader && !closed_; }
    [[nodiscard]] BrokerId leader() const { return leader_; }  // kNoBroker: there is none
    [[nodiscard]] LeaderEpoch leader_epoch() const { return leader_epoch_; }
    [[nodiscard]] std::size_t replica_count() const { return replica_count_; }
    // Another one whenever this node stops leading.
    [[nodiscard]] std::uint64_t reign() const { return reign_; }
    // -1 once closed.
    [[nodiscard]] Offset log_start() const {
        return closed_ ? kNoOffset : log_->log_start_offset();
    }
    [[nodiscard]] LocalStart local_start() const {
        return closed_ ? LocalStart{kNoOffset} : log_->local_start();
    }
    [[nodiscard]] bool is_only_in_tier(Offset offset) const {
        return offset < local_start().offset && offset >= log_start();
    }
    [[nodiscard]] Offset high_watermark() const { return owned(high_watermark_); }
    // What lies below belongs to no transaction that may yet end either way (KIP-98).
    [[nodiscard]] Offset last_stable() const { return stable_below(high_watermark_); }
    // These two are what consumers see of the high watermark and the last stable offset.
    [[nodiscard]] Offset readable_end() const {
        const Offset end = standby_.readable_end(high_watermark());
        return end == high_watermark_ ? end : std::max(end, log_start());
    }
    [[nodiscard]] Offset readable_stable() const { return stable_below(readable_end()); }
    [[nodiscard]] Offset acknowledged_end(Commit commit) const {
        return standby_.acknowledged_end(commit, high_watermark());
    }
    [[nodiscard]] Offset log_end() const { return closed_ ? kNoOffset : log_->end_offset(); }
    // What this replica counts for the high watermark.
    [[nodiscard]] Offset reached() const;
    // All bytes appended since it was opened, as of the last change. Any shard may ask.
    [[nodiscard]] std::uint64_t appended_bytes() const { return appended_bytes_; }
    [[nodiscard]] const PartitionTraffic& traffic() const { return traffic_; }
    [[nodiscard]] PartitionRequests& requests() { return owned(requests_); }
    void note_sent(std::size_t bytes) { traffic_.bytes_out += bytes; }
    // For replication and upkeep, not for request handlers. Not after close().
    [[nodiscard]] PartitionLog& log() { return *log_; }
    [[nodiscard]] const PartitionLog& log() const { return *log_; }
    [[nodiscard]] LogDirectory& directory() const { return directory_; }
    [[nodiscard]] const TopicConfig& config() const { return config_; }
    [[nodiscard]] ProducerState& producers() { return owned(states_)->producers; }
    [[nodiscard]] const ProducerState& producers() const { return owned(states_)->producers; }
    [[nodiscard]] std::vector<LogState*> states() { return owned(states_)->all(); }
    // Null unless the topic has or had a tier. The pointer is process-wide.
    [[nodiscard]] PartitionTier* tier() const { return tier_.get(); }
    void set_tier(std::unique_ptr<PartitionTier> tier) { tier_ = std::move(tier); }
    // The state of type T that was made for this partition; null when there is none.
    template <class T>
    [[nodiscard]] T* state() {
        for (const auto& other : owned(states_)->others) {
            if (auto* found = dynamic_cast<T*>(other.get())) return found;
        }
        return nullptr;
    }

    // This node leads as `state` says from now on; a newer partition epoch of the same leadership
    // is taken over. The new epoch is durable when it returns.
    [[nodiscard]] runtime::Task<Status> lead(PartitionState state, LogEpochs epochs);
    // Another node leads, or nobody. What waits here ends; replicas fetch (ReplicaFetcher).
    [[nodiscard]] runtime::Task<Status> follow(PartitionState state);
    // This node is elected, but takes no role until its log has caught up with the tier.
    void await_tier(LeaderEpoch epoch);
    [[nodiscard]] bool awaits_tier() const { return awaits_tier_ && !closed_; }
    // The log has been restarted from the tier, or has got records from it.
    void on_loaded_from_tier(Offset tier_end);
    void on_first_segments_replaced();  // by the tier, in the only replica
    void configure(const TopicConfig& config);
    // The partition is going away: waiters are woken and everything answers
    // kNotLeaderOrFollower.
    void close();
    [[nodiscard]] bool closed() const { return closed_; }

    // Appends validated batches (one batch of a producer; several from a coordinator). The bytes
    // are given away. Errors as PartitionLog::append; kNotLeaderOrFollower, also when the disk does
    // not take it and another member of the in-sync set can.
    [[nodiscard]] runtime::Task<Result<AppendOutcome>> append(
        BufferChain batches, AppendOrigin origin
    );
    // Appends batches that have their offsets and epochs (replica links), as the leader.
    [[nodiscard]] runtime::Task<Result<AppendOutcome>> append_as_is(
        BufferSlice batches, OffsetGaps gaps
    );
    // What min.insync.replicas comes to here, and whether the in-sync set is smaller.
    [[nodiscard]] std::int32_t min_isr() const;
    [[nodiscard]] bool is_under_min_isr() const { return leadership().under_min_isr(min_isr()); }
    // Whether this leader has records that cannot be committed until more replicas are in sync.
    [[nodiscard]] bool is_stalled() const {
        return leads() && is_under_min_isr() && high_watermark_ < log_end();
    }
    // kNotEnoughReplicas: the in-sync set is below its minimum, so acks=all is refused at once.
    [[nodiscard]] Status check_min_isr() const;
    // The same for a transaction marker, which followers with full disks still copy.
    [[nodiscard]] Status check_min_isr_for_marker() const;
    // kNotEnoughReplicas: the standby has confirmed nothing for so long that a batch is refused.
    [[nodiscard]] Status check_standby(Commit commit) const;
    // Success when acknowledged_end() has reached `end` in this reign: kRequestTimedOut (also when
    // the in-sync set fell below its minimum and stayed there), kNotLeaderOrFollower (closed, or
    // the reign has ended), kKafkaStorageError (offline).
    [[nodiscard]] runtime::Task<Status> wait_visible(
        Offset end,
        Instant deadline,
        std::optional<std::uint64_t> reign = std::nullopt,
        Commit commit = Commit::kLocal
    );

    [[nodiscard]] const StandbyReplica& standby() const { return owned(standby_); }
    void set_standby_policy(const StandbyPolicy& policy);
    // The standby's log ends at `end`, after a record of `last_epoch`. That is ignored unless this
    // leader has the same record. Returns as StandbyReplica::confirm.
    std::optional<Duration> confirm(Offset end, LeaderEpoch last_epoch, bool is_repeat);

    // Batches from `from` up to one of these. The first two are those that consumers see.
    // kOffsetOutOfRange.
    enum class UpTo { kLastStable, kHighWatermark, kLocalHighWatermark, kLogEnd };
    [[nodiscard]] runtime::Task<Result<ReadResult>> read(
        Offset from,
        std::size_t max_bytes,
        bool at_least_one,
        UpTo up_to = UpTo::kHighWatermark,
        bool to_be_sent = false,  // as in LogRead
        Download download = Download::kAwaited
    );
    // Notes the damage that the cause shows, if any. Returns the error for the client.
    [[nodiscard]] Error note_failed_read(Error cause);
    // By the log's owner while it leads (replica links); followers find out by the epochs.
    [[nodiscard]] runtime::Task<Status> truncate_to(Offset end);
    [[nodiscard]] runtime::Task<Status> restart_at(Offset start);
    [[nodiscard]] runtime::Task<Status> delete_records(Offset new_start);
    // Expires whole segments; how many went. A follower's only below its leader's log start.
    [[nodiscard]] runtime::Task<Result<std::size_t>> apply_retention(
        WallTime now, const LogHold& hold = {}
    );

    // The calls of this group must not begin after close(). PartitionLog documents their errors.
    [[nodiscard]] LogDescription describe() const;  // visits every segment
    [[nodiscard]] const EpochCache& epochs() const { return log_->epochs(); }
    [[nodiscard]] EpochEnd end_of_epoch(LeaderEpoch epoch) const {
        return log_->end_offset_for_epoch(epoch);
    }
    // The first record below `end` with a timestamp of at least `since`. Without `since`, it is the
    // record with the largest timestamp of the whole log.
    [[nodiscard]] runtime::Task<Result<std::optional<TimestampOffset>>> find_record(
        std::optional<WallTime> since, Offset end
    );
    [[nodiscard]] std::vector<Offset> segment_starts(Offset below) const;
    [[nodiscard]] runtime::Task<Result<std::int64_t>> count_records(Offset from, Offset to);
    [[nodiscard]] runtime::Task<Result<RangeDigest>> digest(Offset from, Offset to);
    // These two call note_failed_read() themselves. A scan fails unless `reign` has lasted.
    [[nodiscard]] runtime::Task<Result<std::vector<AbortedRange>>> aborted_in(
        Offset from, Offset to
    );
    [[nodiscard]] runtime::Task<Status> scan_history(
        const LogState& state, HistoryScan scan, std::uint64_t reign
    );
    // A replica or a link has read from this offset. It passes the purge offset to follow_purges().
    [[nodiscard]] CompactionProgress note_copy_read(Offset from);
    [[nodiscard]] runtime::Task<Status> follow_purges(Offset purged_to) {
        return log_->follow_purges(purged_to);
    }
    [[nodiscard]] runtime::Task<void> finish_appends() { return log_->finish_appends(); }
    // Applies retention without raising the log start.
    [[nodiscard]] runtime::Task<Result<std::size_t>> expire_below_start(WallTime now) {
        return log_->apply_retention(now, log_start());
    }

    // As the leader. kNotLeaderOrFollower: the broker has no replica here, or is not the one that
    // is registered now.
    [[nodiscard]] Status on_replica_fetch(const FollowerFetch& fetch);
    [[nodiscard]] const PartitionLeader& leadership() const { return owned(leadership_); }
    // Whether it leads, and another replica is in sync. The ISR is process-wide.
    [[nodiscard]] bool has_successor() const { return leads() && leadership_.has_successor(); }
    [[nodiscard]] std::optional<IsrProposal> propose_isr(const PartitionLeader::EpochOf& epoch_of);
    void on_isr_answer(const IsrAnswer& answer);
    void on_isr_unanswered();
    // The least log start of this and the other replicas that `alive` allows.
    [[nodiscard]] Offset low_watermark(const std::function<bool(BrokerId)>& alive) const;

    // As a follower in the leadership of `epoch`; kFencedLeaderEpoch when that has ended.
    [[nodiscard]] FetchPosition fetch_position() const;
    // What this replica holds, as its fetches tell the leader: durable with sealane.flush=synced.
    [[nodiscard]] FetchPosition held_position() const;
    [[nodiscard]] FollowerLog follower_log() const;  // as far as it is trusted
    [[nodiscard]] FollowerLog whole_log() const;
    [[nodiscard]] runtime::Task<Result<AppendOutcome>> append_fetched(
        BufferSlice batches, LeaderEpoch epoch, ReserveAccess access = ReserveAccess::kNone
    );
    // After an unclean stop the end of the log is compared with the leader's before it counts: it
    // is fetched again from PartitionLog::trusted_end() on, and cut where it differs.
    [[nodiscard]] bool compares() const {
        return !closed_ && log_->trusted_end() < log_->end_offset();
    }
    // Takes the batches that this log has as well off the front of what was fetched at
    // fetch_position(); cuts the log where the next one differs. What is left is to be appended.
    [[nodiscard]] runtime::Task<Result<BufferSlice>> compare_fetched(
        BufferSlice batches, LeaderEpoch epoch
    );
    // kBusy if the records from there on may be committed. They are then the contested_tail(),
    // until ReplicaKeeper releases them. Every truncation on a leader's word asks this first.
    [[nodiscard]] Status check_may_drop(Offset from);
    [[nodiscard]] std::optional<LogTailRange> contested_tail() const;
    // Whether a truncation of that tail was refused since the last suspend_contest().
    [[nodiscard]] bool is_contesting() const { return has_refused_truncation_ && contested_tail(); }
    void suspend_contest() { has_refused_truncation_ = false; }
    void release_tail(const LogTailRange& tail) { released_ = tail; }
    [[nodiscard]] ReplicaTail tail() const { return history_.tail(); }
    // The records below it are known to be committed. After a crash that is more than the high
    // watermark, which covers only what has been compared with the leader.
    [[nodiscard]] Offset committed() const {
        return std::max(high_watermark_, checkpointed_commit_);
    }
    void remember_committed(Offset end) { checkpointed_commit_ = std::min(end, log_end()); }
    [[nodiscard]] ReplicaHistory& history() { return history_; }
    [[nodiscard]] const ReplicaHistory& history() const { return history_; }
    // Not after close().
    [[nodiscard]] ReplicaHistory::Log extent() const {
        return {log_start(), log_end(), log_->rewritten_end()};
    }
    // Call before lead() or follow().
    void review_history(const PartitionState& next, bool was_metadata_lost);
    // An empty log has no record in common with its leader, so its start may belong to another
    // history. As a leader, it would make the others delete their records below that start.
    [[nodiscard]] bool has_unproven_start(Offset leaders_start) const {
        return log_start() == log_end() && Offset(0) <= leaders_start &&
               leaders_start < log_start();
    }
    // With a cause, it fails, and the log is set aside whole and copied again.
    [[nodiscard]] Status retire_if(ReplicaHistory::Outdated cause);
    [[nodiscard]] runtime::Task<Status> cut_fetched(Offset end, LeaderEpoch epoch);
    [[nodiscard]] runtime::Task<Status> restart_fetched(Offset start, LeaderEpoch epoch);
    // What an answer says besides records.
    [[nodiscard]] runtime::Task<Status> take_bounds(
        Offset leaders_high_watermark, Offset leaders_log_start, LeaderEpoch epoch
    );

    // Set when a read or a replay found damage below the durable end.
    [[nodiscard]] const std::optional<Error>& damage() const { return owned(damage_); }
    // Damage on the disk and in the tier are alike to a cluster that has another copy.
    [[nodiscard]] bool is_damaged_anywhere() const {
        return damage() || (tier_ && tier_->has_lost_records());
    }
    using Fault = ReplicaFault;
    void note_damage(const Error& cause, Fault fault = Fault::kDamaged);
    [[nodiscard]] Fault fault() const { return fault_; }  // if there is damage()
    // Whether the disk is full for this replica's topic.
    [[nodiscard]] bool disk_full() const {
        const DiskFullness& disk = directory_.fullness();
        return (reserve_access_ == ReserveAccess::kNone ? disk.is_full : disk.is_reserve_used_up) ||
               context_.lacks_space_for_metadata();
    }

    // Notified whenever the high watermark, a log start or the state changes.
    [[nodiscard]] runtime::Event& changed() { return owned(changed_); }
    // The changes that a consumer can see, for watchers on any shard.
    [[nodiscard]] ChangeFeed& visible_changes() { return visible_changes_; }
    // Those that a replica can see: also appends, but not the standby's confirmations.
    [[nodiscard]] ChangeFeed& end_changes() { return end_changes_; }

    void on_durable(Offset durable_offset) override;
    void on_offline(const Error& cause) override;
    void on_damage(const Error& cause) override { note_damage(cause); }

 private:
    template <class T>
    [[nodiscard]] T& owned(T& member) const {
        SEALANE_ASSERT(runtime::holds_shard(owner_));
        return member;  // NOLINT(bugprone-return-const-ref-from-parameter): T& takes no temporary
    }
    [[nodiscard]] runtime::Task<Status> read_records(
        LogRead request, Download download, ReadResult& result
    );
    void count_appended(const AppendOutcome& outcome, std::size_t bytes);
    [[nodiscard]] Offset stable_below(Offset end) const;
    [[nodiscard]] Status check_leads() const;
    // Whether an append would be tried.
    [[nodiscard]] Status check_appends() const;
    // What a client is told of an append that failed, or of its wait.
    [[nodiscard]] Error refusal(Error cause);
    [[nodiscard]] Status check_follows(LeaderEpoch epoch) const;
    [[nodiscard]] PartitionLeader::Position position() const;
    [[nodiscard]] Offset follower_start(BrokerId replica) const;
    void end_reign();
    void advance();
    void commit_to(Offset end);
    void notify();
    void notify_end();
    void appended();

    ReplicaContext& context_;
    PartitionLog* log_;
    runtime::ShardId owner_ = log_->owner();
    TopicPartition id_;
    Uuid topic_id_;
    ReserveAccess reserve_access_;
    std::unique_ptr<PartitionStates> states_;
    TopicConfig config_;
    ReplicaRole role_ = ReplicaRole::kNone;
    BrokerId leader_ = kNoBroker;
    LeaderEpoch leader_epoch_ = kNoLeaderEpoch;
    std::size_t replica_count_ = 0;
    std::uint64_t reign_ = 0;
    PartitionLeader leadership_;
    Offset high_watermark_;
    StandbyReplica standby_;
    std::optional<Error> damage_;
    std::optional<LogTailRange> contested_;
    std::optional<LogTailRange> released_;
    bool has_refused_truncation_ = false;
    Offset checkpointed_commit_ = kNoOffset;
    ReplicaHistory history_{context_.self};
    Fault fault_ = Fault::kDamaged;
    PartitionTraffic traffic_;
    PartitionRequests requests_;
    bool closed_ = false;
    bool awaits_tier_ = false;
    std::unique_ptr<PartitionTier> tier_;
    runtime::Event changed_;
    std::atomic<std::uint64_t> appended_bytes_ = 0;
    ChangeFeed visible_changes_{context_.world};
    ChangeFeed end_changes_{context_.world};
    LogDirectory& directory_;
};

}  // namespace sealane::broker
