#pragma once
// The request with which a broker asks a leader how many records follow committed offsets.

#include "common/kafka/messages/list_offsets.hpp"

#include <map>
#include <vector>

namespace sealane::broker {

[[nodiscard]] inline kafka::ListOffsetsRequest count_request(
    const std::map<TopicPartition, std::vector<Offset>>& committed
) {
    kafka::ListOffsetsRequest request;
    request.replica_id = kNoBroker;
    for (const auto& [partition, offsets] : committed) {
        if (request.topics.empty() || request.topics.back().name != partition.topic)
            request.topics.emplace_back().name = partition.topic;
        auto& asked = request.topics.back().partitions.emplace_back();
        asked.partition_index = partition.partition;
        asked.timestamp = kafka::kLatestTimestamp;
        asked.count_from = offsets;
    }
    return request;
}

}  // namespace sealane::broker
