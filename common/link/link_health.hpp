#pragma once
// The verdict on a link or one of its partitions, which is what an operator sees first.

#include <cstdint>
#include <optional>
#include <string_view>

namespace sealane {

enum class LinkHealth : std::uint8_t {
    kStarting,
    kOk,
    kLagging,
    kStalled,
    kPaused,
    kBroken,
    kPromoted,
    kSourceLost,  // the cluster answers nothing
    kTargetLost,
    kStandby,      // another mirror is the active one
    kUnreachable,  // the command line does not reach a cluster; stays the last value
};

[[nodiscard]] constexpr std::string_view name_of(LinkHealth verdict) {
    switch (verdict) {
        case LinkHealth::kStarting:
            return "STARTING";
        case LinkHealth::kOk:
            return "OK";
        case LinkHealth::kLagging:
            return "LAGGING";
        case LinkHealth::kStalled:
            return "STALLED";
        case LinkHealth::kPaused:
            return "PAUSED";
        case LinkHealth::kBroken:
            return "BROKEN";
        case LinkHealth::kPromoted:
            return "PROMOTED";
        case LinkHealth::kSourceLost:
            return "SOURCE_LOST";
        case LinkHealth::kTargetLost:
            return "TARGET_LOST";
        case LinkHealth::kStandby:
            return "STANDBY";
        case LinkHealth::kUnreachable:
            return "UNREACHABLE";
    }
    return "UNKNOWN";
}

// Empty for a name that this version does not know.
[[nodiscard]] constexpr std::optional<LinkHealth> link_health_named(std::string_view name) {
    for (int value = 0; value <= static_cast<int>(LinkHealth::kUnreachable); ++value)
        if (name_of(static_cast<LinkHealth>(value)) == name) return static_cast<LinkHealth>(value);
    return std::nullopt;
}

}  // namespace sealane
