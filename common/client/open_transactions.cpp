#include "common/client/open_transactions.hpp"

#include "common/client/partition_offsets.hpp"

namespace sealane::client {

runtime::Task<Result<std::map<TopicPartition, Offset>>> open_transactions(
    ClusterClient& cluster, std::set<TopicPartition> partitions, Instant deadline
) {
    const StartAt latest = StartAt::latest();
    // In this order, records that arrive between the two requests do not look like a transaction.
    SEALANE_CO_TRY(
        const auto ends, co_await partition_offsets(cluster, partitions, latest, false, deadline)
    );
    SEALANE_CO_TRY(
        auto open, co_await partition_offsets(cluster, partitions, latest, true, deadline)
    );
    std::erase_if(open, [&ends](const auto& stable) {
        return stable.second >= ends.at(stable.first);
    });
    co_return open;
}

}  // namespace sealane::client
