#include "common/client/open_transactions.hpp"

#include "common/client/list_offsets.hpp"

namespace sealane::client {

runtime::Task<Result<std::map<TopicPartition, Offset>>> open_transactions(
    ClusterClient& cluster, std::set<TopicPartition> partitions, Instant deadline
) {
    std::map<TopicPartition, StartAt> latest;
    for (const TopicPartition& partition : partitions) latest.emplace(partition, StartAt::latest());
    // In this order, records that arrive between the two requests do not look like a transaction.
    const auto ends = co_await list_offsets(cluster, latest, false, deadline);
    for (const auto& [partition, end] : ends)
        if (!end) co_return fail(end.error().in(partition.to_string()));
    const auto stable_ends = co_await list_offsets(cluster, latest, true, deadline);
    std::map<TopicPartition, Offset> open;
    for (const auto& [partition, end] : ends) {
        const auto& stable = stable_ends.at(partition);
        if (!stable) co_return fail(stable.error().in(partition.to_string()));
        if (stable->offset < end->offset) open.emplace(partition, stable->offset);
    }
    co_return open;
}

}  // namespace sealane::client
