#include "common/client/filled_partitions.hpp"

#include "common/client/partition_offsets.hpp"

namespace sealane::client {

using runtime::Task;

Task<Result<std::map<TopicPartition, OffsetSpan>>> filled_partitions(
    ClusterClient& cluster, std::vector<TopicInfo> topics, Instant deadline
) {
    std::set<TopicPartition> partitions;
    for (const TopicInfo& topic : topics)
        for (const PartitionInfo& partition : topic.partitions)
            partitions.insert({topic.name, partition.id});
    co_return co_await filled_partitions(cluster, std::move(partitions), deadline);
}

Task<Result<std::map<TopicPartition, OffsetSpan>>> filled_partitions(
    ClusterClient& cluster, std::set<TopicPartition> partitions, Instant deadline
) {
    SEALANE_CO_TRY(
        const auto starts,
        co_await partition_offsets(cluster, partitions, StartAt::earliest(), false, deadline)
    );
    SEALANE_CO_TRY(
        const auto ends,
        co_await partition_offsets(cluster, partitions, StartAt::latest(), false, deadline)
    );
    std::map<TopicPartition, OffsetSpan> filled;
    for (const auto& [partition, end] : ends)
        if (const Offset start = starts.at(partition); start < end)
            filled.emplace(partition, OffsetSpan{start, end});
    co_return filled;
}

}  // namespace sealane::client
