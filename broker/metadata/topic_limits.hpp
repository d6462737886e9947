#pragma once
// The limits on replicas and partitions, which replace Kafka's CreateTopicPolicy. A decider.

#include "broker/config/broker_config.hpp"
#include "broker/metadata/image.hpp"

namespace sealane::broker {

// `records` create the topic or add partitions to it. kPolicyViolation names the setting.
[[nodiscard]] Status check_topic_limits(
    const TopicLimits& limits, const Image& image, const std::string& topic, const Records& records
);

}  // namespace sealane::broker
