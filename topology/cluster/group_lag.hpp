#pragma once
// The consumer lag of groups, for commands and the console.

#include "common/client/consumer_lag.hpp"
#include "common/client/group_kinds.hpp"

namespace sealane::topology {

using PartitionLags = std::map<TopicPartition, Result<client::PartitionLag>>;
using OffsetsByGroup = std::map<std::string, Result<client::GroupOffsets>>;

// The committed offsets of those groups, or the start offsets of the share groups among them.
[[nodiscard]] runtime::Task<OffsetsByGroup> read_group_offsets(
    client::ClusterClient& cluster,
    std::vector<std::string> names,
    const std::vector<kafka::ListGroupsResponse::ListedGroup>& listed,
    Instant deadline
);

[[nodiscard]] runtime::Task<PartitionLags> read_partition_lags(
    client::ClusterClient& cluster, const OffsetsByGroup& groups, Instant deadline
);

// Returns nothing if the partition's end is unknown.
[[nodiscard]] std::optional<std::int64_t> consumer_lag(
    const PartitionLags& ends, const TopicPartition& partition, Offset committed
);
// The sum is unknown if the end of one partition is.
[[nodiscard]] std::optional<std::int64_t> consumer_lag(
    const PartitionLags& ends, const client::GroupOffsets& offsets
);

}  // namespace sealane::topology
