#pragma once
// Whether a replica's log starts where its source's does.

#include "common/config/topic_policy.hpp"

#include <string_view>

namespace sealane::config {

// Clients take a pair for one cluster, so records that are deleted at the primary are deleted at
// the standby too. A standby with a retention of its own keeps them. `pair` is empty for other
// links.
[[nodiscard]] inline bool follows_log_start(std::string_view pair, const TopicPolicy& policy) {
    return !pair.empty() && policy.follows("retention.ms") && policy.follows("retention.bytes");
}

}  // namespace sealane::config
