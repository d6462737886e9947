#include "common/client/filled_partitions.hpp"

#include "common/client/list_offsets.hpp"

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
    std::map<TopicPartition, StartAt> first;
    for (const TopicPartition& partition : partitions)
        first.emplace(partition, StartAt::earliest());
    auto last = first;
    for (auto& [partition, place] : last) place = StartAt::latest();
    const auto starts = co_await list_offsets(cluster, std::move(first), false, deadline);
    const auto ends = co_await list_offsets(cluster, std::move(last), false, deadline);
    std::map<TopicPartition, OffsetSpan> filled;
    for (const auto& [partition, end] : ends) {
        const auto& start = starts.at(partition);
        if (!start || !end)
            co_return fail((!start ? start.error() : end.error()).in(partition.to_string()));
        if (start->offset < end->offset)
            filled.emplace(partition, OffsetSpan{start->offset, end->offset});
    }
    co_return filled;
}

}  // namespace sealane::client
