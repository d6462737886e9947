#pragma once
// Recognizes the links between a pair and its far standby.

#include "mirror/config/mirror_config.hpp"
#include "mirror/transport/frames.hpp"

namespace sealane::mirror {

// Whether this is the target side of a replica link from a pair.
[[nodiscard]] inline bool is_far_link(const HalfConfig& half) {
    return half.kind == LinkKind::kReplica && half.other_socket.has_value();
}

// Whether the link leads from a far standby back to one cluster of its pair.
[[nodiscard]] inline bool is_failback_link(const HalfConfig& half) {
    return half.pair.empty() && !half.reverse_link.empty();
}

// Whether the session only delivers a far standby's authority epoch. It opens no channels, and runs
// beside the link's other sessions.
[[nodiscard]] inline bool is_fence_call(const Hello& hello) {
    return hello.kind == static_cast<std::int8_t>(LinkKind::kReplica) && hello.only_looks &&
           !hello.knows_channels;
}

}  // namespace sealane::mirror
