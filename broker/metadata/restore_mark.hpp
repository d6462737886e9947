#pragma once

#include "broker/metadata/image.hpp"
#include "common/kafka/messages/mirror_restore.hpp"

namespace sealane::broker {

// The value of kafka::kUnfinishedRestore, or kafka::kNoRestore if the topic lacks that setting.
[[nodiscard]] inline std::string_view restore_mark_of(const TopicState& topic) {
    const auto setting = topic.configs.find(kafka::kUnfinishedRestore);
    return setting == topic.configs.end() ? kafka::kNoRestore : std::string_view(setting->second);
}

}  // namespace sealane::broker
