#include "broker/api/internal_topics.hpp"

#include "common/base/own_topics.hpp"

namespace sealane::broker {

std::optional<NewTopic> internal_topic(const BrokerConfig& config, std::string_view name) {
    NewTopic topic;
    topic.name = name;
    if (name == kAuditTopic) {
        topic.partitions = 1;
        topic.replication_factor = -1;
        // The cluster's defaults for topics must not shorten or block the log.
        topic.configs = {
            {"cleanup.policy", "delete"},
            {"retention.ms", std::to_string(to_ms(std::chrono::days(400)))},
            {"retention.bytes", "-1"},
            {"max.message.bytes", "1048588"},
            {"message.timestamp.type", "LogAppendTime"}
        };
        return topic;
    }
    // Retention must never take anything.
    topic.configs.emplace("cleanup.policy", "compact");
    if (name == kDrillTopic) {
        topic.partitions = 1;
        topic.replication_factor = -1;
        return topic;
    }
    const auto segments_of = [&topic](std::int64_t bytes) {
        topic.configs.emplace("segment.bytes", std::to_string(bytes));
    };
    if (name == kConsumerOffsetsTopic) {
        segments_of(config.offsets_topic_segment_bytes);
        topic.partitions = config.offsets_topic_partitions;
        topic.replication_factor = config.offsets_topic_replication_factor;
        return topic;
    }
    if (name != kTransactionStateTopic) return std::nullopt;
    topic.partitions = config.transactions_topic_partitions;
    topic.replication_factor = config.transactions_topic_replication_factor;
    segments_of(config.transactions_topic_segment_bytes);
    topic.configs.emplace("unclean.leader.election.enable", "false");
    // The usual two is what topics have anyway, and then one of two replicas may be away.
    constexpr std::int32_t kUsual = 2;
    const std::int32_t least = config.transactions_topic_min_isr;
    if (least != kUsual || config.topic_defaults.min_insync_replicas != kMinInsyncUnset)
        topic.configs.emplace("min.insync.replicas", std::to_string(least));
    return topic;
}

}  // namespace sealane::broker
