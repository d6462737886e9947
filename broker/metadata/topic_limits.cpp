#include "broker/metadata/topic_limits.hpp"

#include "common/base/text.hpp"

namespace sealane::broker {

Status check_topic_limits(
    const TopicLimits& limits, const Image& image, const std::string& topic, const Records& records
) {
    const auto violation = [](const std::string& what, std::string_view key, std::int32_t limit) {
        return fail(
            ErrorCode::kPolicyViolation,
            concat(what, ", but the broker setting ", key, " is ", limit)
        );
    };
    const auto exceeds = [](std::int64_t count, std::int32_t limit) {
        return limit > 0 && count > limit;
    };
    const Image::TopicPtr existing = image.topic(topic);
    std::int64_t added = 0;
    std::int64_t replicas = 0;
    for (const MetadataRecord& record : records) {
        const auto* partition = std::get_if<kafka::PartitionRecord>(&record);
        if (partition == nullptr) continue;
        ++added;
        replicas = std::ssize(partition->replicas);
    }
    if (existing == nullptr) {
        const std::string what = concat(topic, " would have replication factor ", replicas);
        if (replicas < limits.min_replicas)
            return violation(what, "sealane.topic.min.replication.factor", limits.min_replicas);
        if (exceeds(replicas, limits.max_replicas))
            return violation(what, "sealane.topic.max.replication.factor", limits.max_replicas);
    }
    const std::int64_t of_topic =
        added + (existing == nullptr ? 0 : std::ssize(existing->partitions));
    if (exceeds(of_topic, limits.max_partitions))
        return violation(
            concat(topic, " would have ", of_topic, " partitions"),
            "sealane.topic.max.partitions",
            limits.max_partitions
        );
    const std::int64_t total = added + static_cast<std::int64_t>(image.partition_count());
    if (exceeds(total, limits.max_cluster_partitions))
        return violation(
            concat("the cluster would have ", total, " partitions"),
            "sealane.cluster.max.partitions",
            limits.max_cluster_partitions
        );
    return {};
}

}  // namespace sealane::broker
