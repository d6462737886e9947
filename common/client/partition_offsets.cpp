#include "common/client/partition_offsets.hpp"

#include "common/client/list_offsets.hpp"

namespace sealane::client {

runtime::Task<Result<std::map<TopicPartition, Offset>>> partition_offsets(
    ClusterClient& cluster,
    std::set<TopicPartition> partitions,
    StartAt place,
    bool committed_only,
    Instant deadline
) {
    std::map<TopicPartition, StartAt> places;
    for (const TopicPartition& partition : partitions) places.emplace(partition, place);
    const auto listed = co_await list_offsets(cluster, std::move(places), committed_only, deadline);
    std::map<TopicPartition, Offset> offsets;
    for (const auto& [partition, one] : listed) {
        if (!one) co_return fail(one.error().in(partition.to_string()));
        offsets.emplace(partition, one->offset);
    }
    co_return offsets;
}

}  // namespace sealane::client
