#pragma once
// The state of a link, with the names that mirrors and the command line show.

#include "common/kafka/messages/mirror_types.hpp"

#include <cstdint>
#include <string_view>

namespace sealane {

// As the link's target keeps it.
enum class LinkState : std::int8_t {
    kUnknown = -2,  // the target was not reached; never sent
    kAbsent = kafka::kLinkAbsent,
    kRunning = kafka::kLinkRunning,
    kPaused = kafka::kLinkPaused,
    kPromoting = kafka::kLinkPromoting,
    kPromoted = kafka::kLinkPromoted,
    kBroken = kafka::kLinkBroken,
};

// Any other value on the wire means that the cluster is not the link's target.
[[nodiscard]] constexpr LinkState link_state_of(std::int8_t wire) {
    const bool known = wire >= kafka::kLinkRunning && wire <= kafka::kLinkBroken;
    return known ? static_cast<LinkState>(wire) : LinkState::kAbsent;
}

[[nodiscard]] constexpr std::string_view name_of(LinkState state) {
    switch (state) {
        case LinkState::kRunning:
            return "running";
        case LinkState::kPaused:
            return "paused";
        case LinkState::kPromoting:
            return "promoting";
        case LinkState::kPromoted:
            return "promoted";
        case LinkState::kBroken:
            return "broken";
        case LinkState::kAbsent:
            return "absent";
        case LinkState::kUnknown:
            return "unknown";
    }
    return "unknown";
}

}  // namespace sealane
