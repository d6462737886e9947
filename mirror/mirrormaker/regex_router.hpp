#pragma once
// Kafka Connect's RegexRouter as rename rules.

#include "common/base/result.hpp"
#include "common/config/topic_naming.hpp"

namespace sealane::mirror::mirrormaker {

// The rules that name topics as `rules` followed by the router do. In both lists, the last rule
// matches every name. kUnsupported: rename rules cannot express the router.
[[nodiscard]] Result<std::vector<config::RenameRule>> with_regex_router(
    const std::vector<config::RenameRule>& rules, std::string_view regex, std::string replacement
);

}  // namespace sealane::mirror::mirrormaker
