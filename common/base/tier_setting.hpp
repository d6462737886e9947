#pragma once
// The topic setting that turns tiered storage on. Its value is stored as a user has spelled it.

#include <algorithm>
#include <cctype>
#include <map>
#include <string>
#include <string_view>

namespace sealane {

inline constexpr const char* kTierSetting = "remote.storage.enable";

[[nodiscard]] inline bool enables_tier(std::string_view value) {
    const auto lower = [](unsigned char letter) { return std::tolower(letter); };
    return std::ranges::equal(value, std::string_view("true"), {}, lower);
}

[[nodiscard]] inline bool enables_tier(const std::map<std::string, std::string>& settings) {
    const auto found = settings.find(kTierSetting);
    return found != settings.end() && enables_tier(found->second);
}

}  // namespace sealane
