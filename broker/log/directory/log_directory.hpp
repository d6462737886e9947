#pragma once
// LogDirectory: one data directory (Kafka's log.dir) and the logs in it. Holds the directory lock,
// checks meta.properties, replays the journal, opens every partition with bounded parallelism,
// keeps the checkpoints (recovery points, log starts, clean stop) and removes deleted partitions.
// Formats: README.md.

#include "broker/log/partition_log.hpp"
#include "broker/log/repair/set_aside.hpp"
#include "common/runtime/metrics.hpp"

#include <atomic>
#include <functional>
#include <map>

namespace sealane::broker {

struct ClosedLog;
struct LogCaches;
class Upkeep;

inline constexpr std::string_view kIdentityFile = "meta.properties";

// Set from the first write that did not fit, until FullDisk has found space again. Meanwhile, the
// directory's replicas stay out of their ISRs. A leader that is about to hand over refuses all
// appends, so that every request that a producer has in flight goes to the next leader.
struct DiskFullness {
    std::atomic<bool> is_full = false;
    // The same for internal topics, which continue in the disk's reserve until then.
    std::atomic<bool> is_reserve_used_up = false;
};

struct LogDirectoryConfig {
    std::string path;
    BrokerId node_id{1};
    // The cluster to belong to. Zero: whatever meta.properties says, a new id when it is absent.
    Uuid cluster_id;
    LogConfig default_log;
    std::size_t open_parallelism = 8;
    std::uint64_t journal_bytes = 0;  // its limit; zero: every log syncs its own segments
    std::int64_t reserve_bytes = -1;  // see DiskBudget
    // A file that only holds space. It is removed before the logs are opened on a full disk.
    std::string spare_file;
    Duration checkpoint_interval = 5s;
    // A log that has grown by so much is synced, and its states and its recovery point are saved,
    // so that recovery may begin there. Slow logs: checkpoint_plan.hpp.
    std::uint64_t snapshot_bytes = 256U << 20U;
    Duration promise_interval = 200ms;  // of the file that says what is durable; zero: never
    std::size_t directory_count = 1;    // of the broker; they share its file descriptors
    bool takes_replicas = true;         // false if log.dirs does not name it
    Uuid last_id;                       // the directory's ID until open() has read or created one
};

// What to open a partition with; asked once for every directory found.
struct LogSettings {
    LogConfig config;
    std::vector<LogState*> states;
    Uuid topic_id = {};  // that the directory must have; zero: any
    SyncPath sync_path = SyncPath::kJournal;
};
using LogSettingsOf = std::function<LogSettings(const TopicPartition&, const Uuid& topic_id)>;

class LogDirectory : public runtime::MetricSource {
 public:
    LogDirectory(runtime::World& world, LogDirectoryConfig config, LogCaches& caches);
    ~LogDirectory() override;

    // Locks, checks and opens everything there. kLocked: another process has it. kBadConfig: it
    // belongs to another cluster or node (the text says which and how to mend it). One log that
    // cannot be opened does not fail the others: failed() lists it, as it does a missing log.
    [[nodiscard]] runtime::Task<Status> open(LogSettingsOf settings_of);
    // The log of a partition; null when it is not here.
    [[nodiscard]] PartitionLog* find(const TopicPartition& partition);
    // Makes the directory and an empty log. kAlreadyExists when it is here with another topic id;
    // the existing log when it is here with the same. For a missing log, this accepts the loss.
    [[nodiscard]] runtime::Task<Result<PartitionLog*>> create(
        TopicPartition partition, Uuid topic_id, LogSettings settings
    );
    // Tries once more to open a log of failed(): a full disk, or one that could not read, may be
    // better now. kUnknownTopicOrPartition when it is none of them; else why it still does not
    // open.
    [[nodiscard]] runtime::Task<Result<PartitionLog*>> reopen(
        TopicPartition partition, LogSettings settings
    );
    // Closes a log and lists it in failed() with that cause, so that reopen() can recover it.
    [[nodiscard]] runtime::Task<void> unload(TopicPartition partition, Error cause);
    // The same, and returns what a repair must know of the log, which need not have been open.
    [[nodiscard]] runtime::Task<ClosedLog> unload_for_repair(
        TopicPartition partition, Uuid topic_id, Error cause
    );
    // Returns the same, but leaves the log open.
    [[nodiscard]] ClosedLog describe_for_repair(const TopicPartition& partition, Uuid topic_id);
    // Closes the logs and renames their directories to `-delete`, with one write of the files that
    // name all logs; the files go after file.delete.delay.ms, or at once on a disk without space.
    // Returns those that failed, which are retried with every checkpoint, and
    // kUnknownTopicOrPartition for one that is not here.
    [[nodiscard]] runtime::Task<std::map<TopicPartition, Error>> remove_all(
        std::vector<TopicPartition> partitions
    );
    // Removes deleted segments and partitions without waiting for file.delete.delay.ms.
    [[nodiscard]] runtime::Task<void> remove_deleted_now();
    [[nodiscard]] DiskSpace& disk();
    // Takes a log out of use: its directory goes to the set-aside store, and
    // create() may make an empty one. Returns where it is now, which is empty if there was no
    // directory. kUnknownTopicOrPartition.
    [[nodiscard]] runtime::Task<Result<std::string>> set_aside(
        TopicPartition partition, SetAsideReason reason = {SetAsideKind::kDamaged, "a damaged log"}
    );
    [[nodiscard]] SetAsideStore& set_aside_store();
    [[nodiscard]] Upkeep& upkeep();
    // High watermarks to keep with the checkpoints (Kafka's replication-offset-checkpoint); asked
    // whenever one is written. Without it, or while it says nothing, no such file is written.
    using HighWatermarks = std::map<TopicPartition, Offset>;
    void set_high_watermarks(std::function<HighWatermarks()> current);
    // As of the last checkpoint; nothing when there was none.
    [[nodiscard]] std::optional<Offset> high_watermark(const TopicPartition& partition) const;
    // Writes recovery points and log starts now (also done every checkpoint_interval).
    [[nodiscard]] runtime::Task<Status> checkpoint();
    // Closes all logs and notes the clean stop.
    [[nodiscard]] runtime::Task<Status> close();

    // Where the files of a log that moves to this directory are collected.
    [[nodiscard]] std::string future_path(const TopicPartition& partition) const;
    // The logs that have such a directory. Call it after open().
    [[nodiscard]] runtime::Task<std::vector<TopicPartition>> find_future_logs();
    // Makes the versions without tiers refuse this directory. Call it before a log notes a tier.
    [[nodiscard]] runtime::Task<Status> announce_tier();
    [[nodiscard]] bool has_announced_tier() const;

    // Closes a log for a move, and lists it in failed(). Returns its end offset.
    [[nodiscard]] runtime::Task<Result<Offset>> unload_for_move(TopicPartition partition);
    // Opens the synced copy in future_path() of a log that was closed at `end`. After a failure,
    // the caller must remove the partition here.
    [[nodiscard]] runtime::Task<Result<PartitionLog*>> adopt(
        TopicPartition partition, LogSettings settings, Offset end, std::optional<Offset> committed
    );

    // The disk has failed or is absent. The owner of the logs closes the directory next, which then
    // writes no checkpoint, and forgets them.
    void take_offline(Error cause);
    void bring_online();
    [[nodiscard]] const std::optional<Error>& offline_cause() const;
    // The broker has no other directory left, so close() lets older versions open this one.
    void note_others_removed();
    // Makes a closed or unopened directory a new one, which open() can open.
    void reset(LogDirectoryConfig config);
    [[nodiscard]] const LogDirectoryConfig& config() const;
    [[nodiscard]] const std::string& path() const { return config().path; }
    [[nodiscard]] DiskFullness& fullness() { return fullness_; }
    // Whether the log is open here, or listed in failed().
    [[nodiscard]] bool holds(const TopicPartition& partition) const {
        return logs().contains(partition) || failed().contains(partition);
    }

    // Whether the last process closed every log, and the broker epoch that it noted (-1: none).
    [[nodiscard]] bool was_clean() const;
    [[nodiscard]] std::int64_t previous_broker_epoch() const;
    // What a clean stop shall note: the epoch of this broker's registration.
    void set_broker_epoch(std::int64_t epoch);

    [[nodiscard]] const Uuid& cluster_id() const;
    [[nodiscard]] const Uuid& directory_id() const;
    [[nodiscard]] const std::map<TopicPartition, std::unique_ptr<PartitionLog>>& logs() const;
    [[nodiscard]] const std::map<TopicPartition, Error>& failed() const;
    // The checkpoints name the log, but its directory was gone when the broker started.
    [[nodiscard]] bool is_missing(const TopicPartition& partition) const;
    // The broker found logs at its start, but no checkpoint, so is_missing() cannot tell.
    [[nodiscard]] bool lacked_checkpoints() const;
    // The open log is not the one that this broker had under that name: it was copied from another
    // disk, or put back after the partition had continued without it.
    [[nodiscard]] bool is_replaced(const TopicPartition& partition) const;
    void accept_replacement(const TopicPartition& partition);
    [[nodiscard]] std::size_t log_count() const;  // including those that are being created
    [[nodiscard]] std::uint64_t size_bytes() const;
    void collect(runtime::MetricSink& sink) const override;

 private:
    struct Inner;
    std::unique_ptr<Inner> inner_;
    std::unique_ptr<Upkeep> upkeep_;  // the scrub refers to it for as long as the broker runs
    std::vector<std::unique_ptr<Inner>> former_;  // a caller may still wait for one of these
    DiskFullness fullness_;
};

}  // namespace sealane::broker
