#pragma once
// Finds the partitions that have records, and the offsets of these records.

#include "common/client/cluster_client.hpp"

#include <map>
#include <set>
#include <vector>

namespace sealane::client {

struct OffsetSpan {
    Offset start;
    Offset end;
};
// Those of the partitions that are not empty.
[[nodiscard]] runtime::Task<Result<std::map<TopicPartition, OffsetSpan>>> filled_partitions(
    ClusterClient& cluster, std::set<TopicPartition> partitions, Instant deadline
);
// The partitions of these topics that are not empty.
[[nodiscard]] runtime::Task<Result<std::map<TopicPartition, OffsetSpan>>> filled_partitions(
    ClusterClient& cluster, std::vector<TopicInfo> topics, Instant deadline
);

}  // namespace sealane::client
