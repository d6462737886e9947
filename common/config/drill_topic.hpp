#pragma once
// Recognizes the probe topic of a pair's drill, which is named drill.PAIR.MILLISECONDS.

#include "common/config/scalar.hpp"

#include <string_view>

namespace sealane::config {

[[nodiscard]] inline bool is_drill_topic(std::string_view topic) {
    return glob_matches("drill.*.?????????????", topic) &&
           topic.find_last_not_of("0123456789") == topic.rfind('.');
}

}  // namespace sealane::config
