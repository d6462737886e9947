#pragma once
// Lists one place in several partitions, for callers that need the offsets of all of them.

#include "common/client/cluster_client.hpp"
#include "common/client/fetch_positions.hpp"

#include <map>
#include <set>

namespace sealane::client {

// Works as list_offsets() does, but fails with the first partition that has an error, and names it.
[[nodiscard]] runtime::Task<Result<std::map<TopicPartition, Offset>>> partition_offsets(
    ClusterClient& cluster,
    std::set<TopicPartition> partitions,
    StartAt place,
    bool committed_only,
    Instant deadline
);

}  // namespace sealane::client
