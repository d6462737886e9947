#pragma once
// Digests of the last batches that were copied of a log. They show whether a Sealane source still
// has the same batches, without fetching them again.
//
// A digest is useless once retention or compaction has reached its first batch, so a cursor has
// several, of different lengths.

#include "common/backup/manifest.hpp"
#include "common/client/cluster_client.hpp"
#include "common/kafka/records/record_batch.hpp"

namespace sealane::mirror {

// This bounds the broker's work, which reads 40 bytes for each batch.
inline constexpr std::int32_t kLongestTailBatches = 65'536;

// The source has deleted or compacted the batches below `intact_from`.
void extend_tails(
    std::vector<backup::TailDigest>& tails, const kafka::RecordBatchView& batch, Offset intact_from
);

// Compares the longest tail that the leader can. Returns false if it can compare none.
[[nodiscard]] runtime::Task<Result<bool>> has_other_tail(
    client::ClusterClient& source, BrokerId leader, TopicPartition id, backup::LogCursor cursor
);

}  // namespace sealane::mirror
