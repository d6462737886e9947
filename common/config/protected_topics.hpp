#pragma once
// The broker setting that protects topics from deletion.

#include "common/base/result.hpp"
#include "common/config/drill_topic.hpp"
#include "common/config/name_scope.hpp"
#include "common/config/scalar.hpp"

#include <span>
#include <string>

namespace sealane::config {

inline constexpr const char* kProtectedTopicsSetting = "sealane.topic.protected";

// A wide pattern must not stop drills, or the removal of a link.
[[nodiscard]] inline Status check_not_protected(
    std::span<const std::string> patterns, std::string_view topic
) {
    if (is_reserved_topic(topic) || is_drill_topic(topic)) return {};
    for (const std::string& pattern : patterns)
        if (glob_matches(pattern, topic))
            return fail(
                ErrorCode::kPolicyViolation,
                "the topic is protected from deletion; first remove " + pattern +
                    " from the cluster's setting " + kProtectedTopicsSetting
            );
    return {};
}

}  // namespace sealane::config
