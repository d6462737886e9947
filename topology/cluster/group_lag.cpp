#include "topology/cluster/group_lag.hpp"

#include <algorithm>

namespace sealane::topology {

runtime::Task<OffsetsByGroup> read_group_offsets(
    client::ClusterClient& cluster,
    std::vector<std::string> names,
    const std::vector<kafka::ListGroupsResponse::ListedGroup>& listed,
    Instant deadline
) {
    return client::fetch_group_offsets(
        cluster,
        std::move(names),
        client::types_of_groups(listed),
        client::UnsetStart::kOmit,
        deadline
    );
}

runtime::Task<PartitionLags> read_partition_lags(
    client::ClusterClient& cluster, const OffsetsByGroup& groups, Instant deadline
) {
    client::CommittedOffsets asked;
    for (const auto& [group, offsets] : groups) {
        if (!offsets) continue;
        for (const auto& [partition, offset] : *offsets) asked[partition].push_back(offset.offset);
    }
    co_return co_await client::list_lags(cluster, std::move(asked), deadline);
}

std::optional<std::int64_t> consumer_lag(
    const PartitionLags& ends, const TopicPartition& partition, Offset committed
) {
    const auto end = ends.find(partition);
    if (end == ends.end() || !end->second) return std::nullopt;
    return std::max<std::int64_t>(0, end->second->records.at(committed));
}

std::optional<std::int64_t> consumer_lag(
    const PartitionLags& ends, const client::GroupOffsets& offsets
) {
    std::int64_t sum = 0;
    for (const auto& [partition, committed] : offsets) {
        const auto lag = consumer_lag(ends, partition, committed.offset);
        if (!lag) return std::nullopt;
        sum += *lag;
    }
    return sum;
}

}  // namespace sealane::topology
