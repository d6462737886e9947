#include "common/config/topic_policy.hpp"

#include "common/config/scalar.hpp"

#include <algorithm>

namespace sealane::config {

bool TopicPolicy::excludes(std::string_view setting) const {
    return std::ranges::any_of(exclude, [setting](const std::string& glob) {
        return glob_matches(glob, setting);
    });
}

bool TopicPolicy::follows(std::string_view setting) const {
    return sync && !excludes(setting) && !overrides.contains(std::string(setting));
}

}  // namespace sealane::config
