#pragma once
// The topic that a link has of its own in its target: partition 0 holds positions, partition 1
// notes, and partition 2 the commit journal of an aggregate link that replicates groups.

#include "common/client/cluster_client.hpp"
#include "common/client/producer.hpp"
#include "common/kafka/records/record.hpp"

#include <functional>
#include <string>
#include <vector>

namespace sealane::client {

// What is committed between `next` and the end that the partition has now; `next` moves along.
[[nodiscard]] runtime::Task<Status> read_on(
    ClusterClient& cluster,
    TopicPartition partition,
    Offset& next,
    std::function<Status(const kafka::Record&)> take,
    Instant deadline
);

// Returns when all the records are acknowledged.
[[nodiscard]] runtime::Task<Status> write_records(
    ClusterClient& cluster,
    TopicPartition partition,
    std::vector<kafka::Record> records,
    ProducerOptions options,
    Instant deadline
);

// Makes it, or adds the partitions that older versions have not made. Quick when all is there.
[[nodiscard]] runtime::Task<Status> make_link_topic(
    ClusterClient& cluster, std::string topic, Instant deadline, std::int32_t partitions = 2
);

}  // namespace sealane::client
