#pragma once
// The paging of DescribeTopicPartitions (KIP-966), for any source of topics. A decider.

#include "broker/metadata/topic_decisions.hpp"
#include "common/kafka/messages/metadata.hpp"

#include <algorithm>
#include <set>

namespace sealane::broker {

using PagedPartition =
    kafka::DescribeTopicPartitionsResponse::DescribeTopicPartitionsResponsePartition;

// find(name) returns a pointer to a topic with `id` and `partitions`, or null. describe(partition)
// returns its PagedPartition, without the index and the error.
template <class Names, class Find, class Describe>
[[nodiscard]] kafka::DescribeTopicPartitionsResponse topic_page(
    const kafka::DescribeTopicPartitionsRequest& request,
    const Names& all,
    Find find,
    Describe describe
) {
    constexpr std::int32_t kMostPartitions = 2000;  // max.request.partition.size.limit
    kafka::DescribeTopicPartitionsResponse response;
    const auto& cursor = request.cursor;
    if (cursor && cursor->partition_index < PartitionId(0)) {
        // The response has no other place for an error.
        for (const auto& topic : request.topics) {
            response.topics.emplace_back().name = topic.name;
            response.topics.back().error_code = ErrorCode::kInvalidRequest;
        }
        return response;
    }
    std::set<std::string> names;
    for (const auto& topic : request.topics) names.insert(topic.name);
    if (names.empty())
        for (const auto& name : all) names.insert(name);
    std::int32_t room = std::clamp(request.response_partition_limit, 1, kMostPartitions);
    const auto ends_before = [&](const std::string& name, std::int32_t partition) {
        if (room == 0) response.next_cursor = {name, PartitionId(partition)};
        return room == 0;
    };
    for (const std::string& name : names) {
        if (cursor && name < cursor->topic_name) continue;
        if (ends_before(name, 0)) return response;
        auto& shown = response.topics.emplace_back();
        shown.name = name;
        const auto topic = find(name);
        if (topic == nullptr) {
            shown.error_code = check_topic_name(name) ? ErrorCode::kUnknownTopicOrPartition
                                                      : ErrorCode::kInvalidTopicException;
            continue;
        }
        shown.topic_id = topic->id;
        shown.is_internal = is_internal_topic(name);
        const std::int32_t first =
            cursor && cursor->topic_name == name ? cursor->partition_index.value : 0;
        for (std::int32_t i = first; i < std::ssize(topic->partitions); ++i, --room) {
            if (ends_before(name, i)) return response;
            PagedPartition row = describe(topic->partitions[static_cast<std::size_t>(i)]);
            row.partition_index = PartitionId(i);
            if (row.leader_id == kNoBroker) row.error_code = ErrorCode::kLeaderNotAvailable;
            shown.partitions.push_back(std::move(row));
        }
    }
    return response;
}

}  // namespace sealane::broker
