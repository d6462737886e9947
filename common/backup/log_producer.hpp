#pragma once
// Restores records through Kafka's own API. The committed records of each partition get the offsets
// from 0 on, without holes.

#include "common/backup/restore_writer.hpp"
#include "common/client/cluster_client.hpp"
#include "common/kafka/records/record.hpp"

namespace sealane::backup {

// For each partition, the new offset of each offset that one of the plan's groups has committed.
using OffsetTranslation = std::map<TopicPartition, std::map<Offset, Offset>>;

// The plan must be scanned. It continues after the records that an earlier call has written.
// kTopicAlreadyExists: a partition has other records.
[[nodiscard]] runtime::Task<Result<OffsetTranslation>> produce_logs(
    Archive& archive,
    client::ClusterClient& target,
    RestoreWriter& writer,
    const RestorePlan& plan,
    ByteProgress progress
);

// Reads the logs back. kOffsetOutOfRange: the target has deleted records, or replaced their
// timestamps. Compaction counts only in a topic whose original was not compacted.
[[nodiscard]] runtime::Task<Status> check_produced_logs(
    client::ClusterClient& target, const RestorePlan& plan, ByteProgress progress
);

// Compares all but the offsets.
[[nodiscard]] bool has_same_content(const kafka::Record& restored, const kafka::Record& original);

}  // namespace sealane::backup
