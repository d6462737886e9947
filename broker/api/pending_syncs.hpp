#pragma once
// In Kafka, the end offset of a partition with one replica covers every acknowledged write. Here
// the high watermark waits for the sync, but the response to acks=1 does not. So a request that
// depends on the end offset first waits for the syncs that are in flight.

#include "broker/replication/partition_table.hpp"

#include <vector>

namespace sealane::broker {

class PendingSyncs {
 public:
    // Add all partitions before the wait, so that later writes do not prolong it. Ignores null.
    void add(const PartitionPtr& partition) {
        if (partition != nullptr && partition->leads() && partition->replica_count() == 1 &&
            partition->high_watermark() < partition->log_end())
            ends_.emplace_back(partition, partition->log_end());
    }
    // If a disk stalls or fails, the request continues with the synced end.
    [[nodiscard]] runtime::Task<void> wait(Instant received) const {
        constexpr Duration kLongestWait = 1s;
        for (const auto& [partition, end] : ends_)
            (void)co_await partition->wait_visible(end, received + kLongestWait);
    }

 private:
    std::vector<std::pair<PartitionPtr, Offset>> ends_;
};

}  // namespace sealane::broker
