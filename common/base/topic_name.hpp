#pragma once
// Kafka's limit for the name of a topic, which leaves room for the partition in a directory's name.

#include <cstddef>

namespace sealane {

inline constexpr std::size_t kLongestTopicName = 249;

}  // namespace sealane
