#pragma once
// Consumer lag in records. An aggregate topic has more offsets than records, so Sealane's leaders
// count them. With any other broker, the lag is the difference of the offsets.

#include "common/client/cluster_client.hpp"

#include <map>
#include <vector>

namespace sealane::client {

using CommittedOffsets = std::map<TopicPartition, std::vector<Offset>>;

struct PartitionLag {
    Offset end;
    // For each committed offset. It is negative for one that is beyond the end.
    std::map<Offset, std::int64_t> records;
};

// Retries as list_offsets() does.
[[nodiscard]] runtime::Task<std::map<TopicPartition, Result<PartitionLag>>> list_lags(
    ClusterClient& cluster, CommittedOffsets committed, Instant deadline
);

}  // namespace sealane::client
