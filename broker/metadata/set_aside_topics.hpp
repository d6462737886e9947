#pragma once
// Marks deleted topics whose logs the brokers set aside instead of removing them. An entry has the
// topic's name as its key, and the topic's id as its value.

#include "broker/metadata/image.hpp"

namespace sealane::broker {

inline constexpr std::string_view kSetAsideTopicFamily = "set-aside-topic";

[[nodiscard]] inline ExtensionRecord set_aside_mark(const TopicState& topic) {
    return {
        std::string(kSetAsideTopicFamily), topic.name, BufferSlice::copy_of(topic.id.to_string())
    };
}

[[nodiscard]] inline bool has_set_aside_mark(
    const Image& image, const std::string& topic, const Uuid& id
) {
    const auto& marks = image.extensions(kSetAsideTopicFamily);
    const auto mark = marks.find(topic);
    return mark != marks.end() && mark->second.text() == id.to_string();
}

}  // namespace sealane::broker
