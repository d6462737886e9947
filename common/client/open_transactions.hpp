#pragma once
// Finds the partitions in which an open transaction stops read_committed consumers.

#include "common/client/cluster_client.hpp"

#include <map>
#include <set>

namespace sealane::client {

// Returns the last stable offset of each partition that has an open transaction.
[[nodiscard]] runtime::Task<Result<std::map<TopicPartition, Offset>>> open_transactions(
    ClusterClient& cluster, std::set<TopicPartition> partitions, Instant deadline
);

}  // namespace sealane::client
