#pragma once
// The settings of a group at a target that others may configure too. A core.

#include <map>
#include <string>

namespace sealane::mirror {

// Applies the source's changes from `before` to `now`, except where the target has a value of its
// own. Two links in opposite directions therefore never undo each other's changes.
[[nodiscard]] inline std::map<std::string, std::string> merge_group_settings(
    const std::map<std::string, std::string>& before,
    const std::map<std::string, std::string>& now,
    std::map<std::string, std::string> at_target
) {
    const auto has = [](const auto& settings, const auto& one) {
        const auto found = settings.find(one.first);
        return found != settings.end() && found->second == one.second;
    };
    std::erase_if(at_target, [&](const auto& one) { return has(before, one) && !has(now, one); });
    for (const auto& one : now)
        if (!has(before, one)) at_target.insert(one);
    return at_target;
}

}  // namespace sealane::mirror
