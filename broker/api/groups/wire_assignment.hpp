#pragma once
// A member's partitions, as the responses of consumer groups and share groups list them.

#include "broker/groups/consumer/consumer_types.hpp"
#include "broker/metadata/image.hpp"

namespace sealane::broker {

template <class Assignment>
[[nodiscard]] Assignment wire_assignment(const groups::PartitionSet& partitions) {
    Assignment assignment;
    auto& topics = assignment.topic_partitions;
    for (const groups::TopicIdPartition& each : partitions) {
        if (topics.empty() || topics.back().topic_id != each.topic)
            topics.emplace_back().topic_id = each.topic;
        topics.back().partitions.push_back(each.partition);
    }
    return assignment;
}

// The same with the topics' names. It leaves out topics that have been deleted.
template <class Assignment>
[[nodiscard]] Assignment named_assignment(
    const Image& image, const groups::PartitionSet& partitions
) {
    auto assignment = wire_assignment<Assignment>(partitions);
    auto& topics = assignment.topic_partitions;
    std::erase_if(topics, [&image](const auto& topic) {
        return image.topic(topic.topic_id) == nullptr;
    });
    for (auto& topic : topics) topic.topic_name = image.topic(topic.topic_id)->name;
    return assignment;
}

}  // namespace sealane::broker
