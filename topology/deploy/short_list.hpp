#pragma once
// Names in a line of a plan.

#include <set>
#include <string>

namespace sealane::topology {

// "a, b, c, d, e and 7 more"
[[nodiscard]] inline std::string short_list(const std::set<std::string>& names) {
    constexpr std::size_t kShownMax = 5;
    std::string text;
    std::size_t shown = 0;
    for (const std::string& name : names) {
        if (shown == kShownMax)
            return text + " and " + std::to_string(names.size() - shown) + " more";
        text += (shown++ == 0 ? "" : ", ") + name;
    }
    return text;
}

}  // namespace sealane::topology
