#pragma once
// The inside of LogDirectory. Holders of the turn create, remove, checkpoint and close: only they
// change `logs`, and while clients are served a checkpoint takes it anew for each log.

#include "broker/log/checkpoint_text.hpp"
#include "broker/log/directory/disk_space.hpp"
#include "broker/log/directory/log_directory.hpp"
#include "broker/log/directory/raised_offsets.hpp"
#include "broker/log/directory/twin_file.hpp"
#include "broker/log/journal/journal.hpp"
#include "broker/log/log_caches.hpp"
#include "common/runtime/turn_lock.hpp"

#include <map>
#include <optional>
#include <set>

namespace sealane::broker {

struct LogDirectory::Inner {
    // From so many on, what counts is the number of files and syncs, not their bytes.
    static constexpr std::size_t kManyLogs = 256;
    static constexpr std::string_view kRecoveryPointsFile = "recovery-point-offset-checkpoint";
    static constexpr std::string_view kHighWatermarksFile = "replication-offset-checkpoint";
    static constexpr std::string_view kDurableOffsetsFile = "durable-offset-checkpoint";
    static constexpr std::string_view kCleanStopFile = ".kafka_cleanshutdown";
    static constexpr std::uint64_t kMaxTextFile = 64U << 20U;

    Inner(runtime::World& with, LogDirectoryConfig how, LogCaches& shared);

    runtime::Task<Status> take_lock();
    runtime::Task<void> free_spare_file();
    runtime::Task<Status> check_identity();
    runtime::Task<Status> note_journal(bool exists);
    runtime::Task<Status> write_identity();
    runtime::Task<Status> note_missing_journal(std::vector<TopicPartition> partitions);
    runtime::Task<Status> replay_journal(
        std::vector<TopicPartition> partitions, const std::vector<runtime::DirectoryEntry>& entries
    );
    runtime::Task<Status> read_checkpoint();
    runtime::Task<Status> open_all(LogSettingsOf settings_of);
    void note_missing_logs();
    // At the start and the end, when nobody is served: many logs at once, and their syncs together.
    runtime::Task<void> for_all_logs(
        std::vector<TopicPartition> partitions,
        std::function<runtime::Task<void>(TopicPartition)> body
    );
    runtime::Task<void> open_one(TopicPartition partition, const LogSettingsOf& settings_of);
    // These take the turn themselves.
    runtime::Task<Status> checkpoint(Duration spread = Duration::zero());
    runtime::Task<Status> prepare_one_by_one(std::vector<TopicPartition> due, Duration spread);
    runtime::Task<Status> checkpoint_fast_logs();
    runtime::Task<void> snapshot_slow_logs();
    runtime::Task<Status> write_points();
    runtime::Task<void> prepare_point(TopicPartition partition);  // its caller has the turn
    // A few logs, those with most bytes first, and none with zero.
    [[nodiscard]] std::vector<TopicPartition> furthest_behind(
        const std::function<std::uint64_t(const PartitionLog&)>& bytes_of
    ) const;
    // Kafka's text files of offsets; `known`: what the file holds. A damaged one is left out.
    runtime::Task<Status> write_offsets(
        std::string_view name,
        OffsetCheckpoint next,
        OffsetCheckpoint& known,
        RaisedOffsets* raised = nullptr
    );
    // A text that is missing or damaged counts as empty.
    runtime::Task<Status> adopt_offsets(
        std::string_view name,
        const Result<std::string>& text,
        OffsetCheckpoint& into,
        RaisedOffsets* raised
    );
    // A closed directory leaves whole checkpoints, which older versions can read.
    [[nodiscard]] bool can_add(const RaisedOffsets& raised, const OffsetCheckpoint& entries) const {
        return !closed && raised.has_room_for(entries.size());
    }
    runtime::Task<Status> read_offsets(
        std::string_view name, OffsetCheckpoint& into, RaisedOffsets* raised = nullptr
    );
    // Stores only the raised entries if that is cheaper. A closed directory gets the whole file.
    runtime::Task<Status> store_offsets(
        OffsetCheckpoint next,
        OffsetCheckpoint& known,
        RaisedOffsets& raised,
        RaisedOffsets::Write write_whole
    );
    runtime::Task<Status> add_raised(
        const OffsetCheckpoint& entries, OffsetCheckpoint& known, RaisedOffsets& raised
    );
    // Ends the pause of all shards between two steps that each visit every log.
    runtime::Task<void> let_shards_run();
    runtime::Task<Status> write_checkpoint(OffsetCheckpoint points);
    runtime::Task<void> keep_checkpointing();
    runtime::Task<Status> write_high_watermarks();
    runtime::Task<Status> store_high_watermarks(OffsetCheckpoint marks);
    runtime::Task<Status> add_high_watermark(TopicPartition partition, Offset committed);
    runtime::Task<Status> read_high_watermarks();
    runtime::Task<Status> read_identities();
    runtime::Task<Status> write_identities();
    // If an operator has put kAcceptLossFile into a closed log, gives up its damaged offsets.
    runtime::Task<Result<bool>> accept_loss_if_asked(
        TopicPartition partition, Uuid topic_id, std::vector<LogState*> states
    );
    runtime::Task<Status> read_promises();
    runtime::Task<Status> write_promises();
    runtime::Task<Status> store_promises(OffsetCheckpoint next);
    [[nodiscard]] OffsetCheckpoint all_promises() const;
    // Empty if the promise of one of these logs has not simply grown.
    [[nodiscard]] std::optional<OffsetCheckpoint> raised_promises_of(
        const std::vector<TopicPartition>& changed
    ) const;
    runtime::Task<void> keep_promising();
    runtime::Task<Status> forget(std::vector<TopicPartition> partitions);
    // These two need the turn. The first works off `to_remove`.
    runtime::Task<Status> finish_removals();
    runtime::Task<Status> clear_name(TopicPartition partition);
    runtime::Task<void> remove_due(Instant now);
    struct Closing {
        Status result;
        OffsetCheckpoint points;
    };
    runtime::Task<Status> close_all();
    runtime::Task<void> close_one(TopicPartition partition, Closing& closing);

    [[nodiscard]] std::string path(std::string_view name) const {
        return config.path + "/" + std::string(name);
    }
    [[nodiscard]] RecoveryLimits limits() const {
        return {config.snapshot_bytes, config.checkpoint_interval};
    }
    [[nodiscard]] runtime::Task<Result<std::unique_ptr<PartitionLog>>> open_log(LogOpening opening);
    [[nodiscard]] LogOpening opening_of(const TopicPartition& partition, LogSettings settings);

    runtime::World& world;
    LogDirectoryConfig config;
    runtime::Log log;
    runtime::TaskGroup tasks;
    runtime::TurnLock turns;
    runtime::TurnLock promise_turns;  // writes of that file
    runtime::TurnLock checkpoint_turns{world.waits()};
    runtime::Event asked{world.waits()};
    std::atomic<bool> is_asked = false;  // for a checkpoint, by a log that has grown fast
    LogCaches& caches;
    DiskSpace disk;
    Journal journal;
    SetAsideStore set_aside{world, config.path};
    std::unique_ptr<runtime::FileLock> lock;
    DirectoryIdentity identity;
    runtime::TurnLock identity_turns{world.waits()};
    bool has_announced_tier = false;   // in the file
    OffsetCheckpoint recovery_points;  // as in the file
    OffsetCheckpoint prepared_points;  // not yet
    OffsetCheckpoint high_watermarks;  // as in the file
    OffsetCheckpoint promises;         // as in its file: durable offsets
    // The fingerprint of the log that belongs under each name, in the form of an offset.
    OffsetCheckpoint identities;
    OffsetCheckpoint saved_identities;
    OffsetCheckpoint saved_purge_offsets;
    TwinFile promise_file;
    RaisedOffsets raised_promises{world, path(kDurableOffsetsFile)};
    RaisedOffsets raised_points{world, path(kRecoveryPointsFile)};
    RaisedOffsets raised_high_watermarks{world, path(kHighWatermarksFile)};
    // DiskSpace::durable_changes() when that file, and when all of a checkpoint, was last right.
    std::optional<std::uint64_t> promised_changes;
    std::optional<std::uint64_t> checkpointed_changes;
    std::function<HighWatermarks()> current_high_watermarks;
    bool clean_stop = false;
    bool lacked_checkpoints = false;
    std::int64_t previous_broker_epoch = -1;  // of the clean stop
    std::int64_t broker_epoch = -1;           // noted at the next one
    std::optional<Error> offline_cause;
    bool opened = false;
    bool closed = false;
    std::map<TopicPartition, std::unique_ptr<PartitionLog>> logs;
    std::map<TopicPartition, Error> failed;
    std::set<TopicPartition> creating;
    // Deleted logs whose directories still have their names, with their file.delete.delay.ms.
    std::map<TopicPartition, Duration> to_remove;
    struct DeletedDirectory {
        std::string path;
        Instant remove_at;
    };
    std::vector<DeletedDirectory> deleted;
    std::uint64_t checkpoint_failures = 0;
};

}  // namespace sealane::broker
