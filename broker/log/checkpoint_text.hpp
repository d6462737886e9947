#pragma once
// The small text files of a data directory, as Kafka writes them, as values. A core: shells
// read and replace the files. Every decoder refuses what it does not fully understand (kCorrupt).

#include "broker/log/epoch_cache.hpp"
#include "common/base/buffer.hpp"
#include "common/base/ids.hpp"
#include "common/base/result.hpp"
#include "common/base/time.hpp"

#include <algorithm>
#include <map>
#include <optional>
#include <string>

namespace sealane::broker {

// recovery-point-offset-checkpoint: `0`, count, then `topic partition offset` lines.
using OffsetCheckpoint = std::map<TopicPartition, Offset>;
[[nodiscard]] std::string encode_offset_checkpoint(const OffsetCheckpoint& entries);
[[nodiscard]] Result<OffsetCheckpoint> decode_offset_checkpoint(std::string_view text);

// leader-epoch-checkpoint: `0`, count, then `epoch start-offset` lines.
[[nodiscard]] std::string encode_epoch_checkpoint(const EpochCache& cache);
[[nodiscard]] Result<EpochCache> decode_epoch_checkpoint(std::string_view text);

// partition.metadata: `version: 0` and `topic_id: <22 characters>` as in Kafka, which reads no
// further. Since version 0.3.0, `partition: <number>` and `created_ms: <time>` follow.
struct PartitionMetadata {
    Uuid topic_id;
    std::optional<PartitionId> partition;
    WallTime created{0};  // tells one log of a partition from another; 0 if it is not known

    [[nodiscard]] bool fits(const Uuid& topic, PartitionId number) const {
        return topic_id == topic && partition.value_or(number) == number;
    }
    friend bool operator==(const PartitionMetadata&, const PartitionMetadata&) = default;
};
[[nodiscard]] std::string encode_partition_metadata(const PartitionMetadata& metadata);
[[nodiscard]] Result<PartitionMetadata> decode_partition_metadata(std::string_view text);

// log-bounds, ours, beside the segments: `version: 0`, `log_start: <offset>`,
// `recovery_point_limit: <offset or -1>`, `first_dirty: <offset>`, `rewritten_to: <offset>` and
// `purged_to: <offset>`; the last three may be missing. Absent: log start is the first segment's
// base offset. A log with a tier has `version: 1`. Its `log_start` line is the local start, and
// `tier_start: <offset>` and `tier_commit: <base64>` follow the others.
struct TierBounds {
    Offset log_start{0};
    std::string commit;  // names the catalogue that has the records below the local start
    friend bool operator==(const TierBounds&, const TierBounds&) = default;
};
struct LogBounds {
    Offset local_start{0};
    // Written before a truncation: the recovery point in the data directory's checkpoint counts
    // only up to here, until that checkpoint is written again. -1: no limit.
    Offset recovery_point_limit = kNoOffset;
    // Compaction: what lies below was cleaned. Written after a cleaning.
    Offset first_dirty{0};
    // Batches below may not be those that were produced. Written before one; never too low.
    Offset rewritten_to{0};
    // Tombstones and transaction markers below may be missing. Written before they are.
    Offset purged_to{0};
    std::optional<TierBounds> tier = {};

    [[nodiscard]] Offset log_start() const { return tier ? tier->log_start : local_start; }
    // Raises the local start with it where that is necessary.
    void set_log_start(Offset start) {
        local_start = std::max(local_start, start);
        if (tier) tier->log_start = start;
    }
    friend bool operator==(const LogBounds&, const LogBounds&) = default;
};
// The checksum covers the log's identity, so a file that was copied from another log is damaged.
struct BoundsOwner {
    Uuid topic_id;
    PartitionId partition{0};
};
[[nodiscard]] std::string encode_log_bounds(const LogBounds& bounds, const BoundsOwner& owner);
[[nodiscard]] Result<LogBounds> decode_log_bounds(std::string_view text, const BoundsOwner& owner);

// meta.properties: version, cluster.id, node.id, directory.id. Unknown keys are ignored.
struct DirectoryIdentity {
    Uuid cluster_id;
    BrokerId node_id = kNoBroker;
    Uuid directory_id;
    // Stored as version=2, which the versions that cannot replay a journal refuse.
    bool has_journal = false;
    // Stored as version=3, for good: a version without tiers would take the local start for the
    // log start.
    bool has_tier = false;
    friend bool operator==(const DirectoryIdentity&, const DirectoryIdentity&) = default;
};
[[nodiscard]] std::string encode_directory_identity(const DirectoryIdentity& identity);
[[nodiscard]] Result<DirectoryIdentity> decode_directory_identity(std::string_view text);

// .kafka_cleanshutdown: one JSON object with version, brokerEpoch (Kafka's) and directoryId (ours).
// decode: the broker epoch (-1: was never registered); nothing when it is damaged or of another
// directory, and then the stop was not a clean one of this directory.
[[nodiscard]] std::string encode_clean_stop(std::int64_t broker_epoch, const Uuid& directory_id);
[[nodiscard]] std::optional<std::int64_t> decode_clean_stop(
    std::string_view text, const Uuid& directory_id
);

}  // namespace sealane::broker
