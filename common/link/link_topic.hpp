#pragma once
// The topic that a link has of its own in its target: partition 0 holds positions, partition 1
// notes. Reading and making it.

#include "common/client/cluster_client.hpp"
#include "common/kafka/records/record.hpp"

#include <functional>
#include <string>

namespace sealane::client {

// What is committed between `next` and the end that the partition has now; `next` moves along.
[[nodiscard]] runtime::Task<Status> read_on(
    ClusterClient& cluster,
    TopicPartition partition,
    Offset& next,
    std::function<Status(const kafka::Record&)> take,
    Instant deadline
);

// Makes it, or adds the partitions that older versions have not made. Quick when all is there.
[[nodiscard]] runtime::Task<Status> make_link_topic(
    ClusterClient& cluster, std::string topic, Instant deadline
);

}  // namespace sealane::client
