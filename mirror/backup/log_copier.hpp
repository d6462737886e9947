#pragma once
// LogCopier: reads the selected partitions for one generation, and uploads their batches in packs.

#include "common/client/consumer.hpp"
#include "common/kafka/records/connect_offsets.hpp"
#include "mirror/backup/backup_context.hpp"
#include "mirror/backup/transaction_track.hpp"

#include <deque>
#include <map>
#include <memory>

namespace sealane::mirror {

struct CopiedLog {
    backup::LogCursor cursor;  // how far it has been read; `transactions` has the open ones
    TransactionTrack transactions;
    Offset packed_to;  // `unpacked` begins here
    ByteWriter unpacked{0};
    Offset source_start = kNoOffset;
    Offset source_end = kNoOffset;
    Offset backlog_end = kNoOffset;  // the first `source_end` that this process saw
    // Compaction had removed records when they were read, in favor of later ones below this offset.
    // An earlier point would have neither.
    Offset compacted_below = kNoOffset;
    // Tombstones expire, so a reader that was away for longer may have missed some.
    std::optional<Duration> tombstone_retention;
    // A Sealane source reports what it has purged (purge_offset.hpp). A resumed log starts from 0.
    Offset purge_baseline{0};
    bool is_in_a_point = false;  // for a replica: a point was taken since it began
    bool is_assigned = false;
    bool has_diverged = false;  // the source no longer has what was read
    bool must_restart = false;
    std::optional<Error> error;  // why reading stopped, until it continues
    // A broker that returns from a snapshot repeats its offsets and leader epochs. So a log is read
    // over one connection only, and the next one must first confirm the cursor's tail and last
    // batch.
    BrokerId leader = kNoBroker;
    std::shared_ptr<client::Connection> connection;
    bool awaits_last_batch = false;
    kafka::ConnectOffsetDetector detector = {};
};

class LogCopier {
 public:
    // `resumed` has the cursors of the generation's last manifest.
    LogCopier(
        BackupContext& context, std::int64_t generation, std::vector<backup::LogCursor> resumed
    );
    void start();
    [[nodiscard]] runtime::Task<void> stop();
    // Limits the reading of backlogs; 0 lifts the limit. Newer records do not count, so a full copy
    // catches up even with a source that is written faster.
    void throttle(std::int64_t bytes_per_second) { bandwidth_ = bytes_per_second; }

    // Starts, restarts and stops logs, so that they match the survey. `last_point` is the time of
    // the generation's newest point.
    [[nodiscard]] runtime::Task<Status> follow(const SourceSurvey& survey, WallTime last_point);
    [[nodiscard]] std::map<TopicPartition, CopiedLog>& logs() { return logs_; }
    [[nodiscard]] const std::map<TopicPartition, CopiedLog>& logs() const { return logs_; }
    // Whether the consumer still reads the log over the connection on which it began.
    [[nodiscard]] bool is_connected(const TopicPartition& id) const;
    // The partitions whose reads have kept failing for kOfflineAfter, with the last error.
    [[nodiscard]] const std::map<TopicPartition, ErrorCode>& unreadable() const {
        return unreadable_;
    }
    // Notified whenever a log has moved or failed.
    [[nodiscard]] runtime::Event& progressed() { return progressed_; }

    struct Flushed {
        std::vector<backup::SectionEntry> sections;  // since the last flush, in order
        std::vector<backup::LogCursor> cursors;      // of all logs, at the end of those sections
    };
    // Returns when everything that was read before the call is durable in the store.
    [[nodiscard]] runtime::Task<Result<Flushed>> flush();
    [[nodiscard]] std::int64_t queued_bytes() const { return unpacked_bytes_ + uploading_bytes_; }

 private:
    struct Pack {
        std::vector<backup::Section> sections;
        std::vector<backup::SectionEntry> entries;
        std::optional<Status> outcome;
    };
    [[nodiscard]] runtime::Task<void> read_loop();
    void take(client::FetchedPartition& fetched);
    [[nodiscard]] runtime::Task<Status> follow_log(
        const TopicPartition& id,
        const backup::SavedTopic& topic,
        client::LogExtent extent,
        bool is_replica
    );
    [[nodiscard]] runtime::Task<Status> note_gap(
        const TopicPartition& id, client::LogExtent extent
    );
    [[nodiscard]] runtime::Task<Status> connect(const TopicPartition& id);
    [[nodiscard]] runtime::Task<void> assign(TopicPartition id);
    [[nodiscard]] runtime::Task<void> assign_all(std::vector<TopicPartition> ids);
    void note_failure(const TopicPartition& id, const Error& error);
    void forget_failure(const TopicPartition& id);
    void drop(const TopicPartition& id);
    void charge(std::size_t bytes);
    void close_pack();
    [[nodiscard]] runtime::Task<Status> upload(Pack& pack);

    BackupContext& context_;
    std::int64_t generation_;
    runtime::TaskGroup tasks_;
    client::Consumer consumer_;
    runtime::Event progressed_;
    runtime::Event uploaded_;
    // Until the first survey has given them their topics' names.
    std::map<std::pair<Uuid, PartitionId>, backup::LogCursor> resumed_;
    std::map<TopicPartition, CopiedLog> logs_;
    std::deque<std::shared_ptr<Pack>> packs_;  // not yet flushed
    // follow() tries each leader once.
    std::map<BrokerId, Result<std::shared_ptr<client::Connection>>> connections_;
    std::map<TopicPartition, Instant> failing_since_;
    std::map<TopicPartition, ErrorCode> unreadable_;
    bool source_has_digests_ = false;
    WallTime last_point_;
    std::int64_t unpacked_bytes_ = 0;
    std::int64_t uploading_bytes_ = 0;
    std::int64_t bandwidth_ = 0;
    Instant throttled_until_;
};

}  // namespace sealane::mirror
