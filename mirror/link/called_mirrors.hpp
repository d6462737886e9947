#pragma once
// The mirrors on other hosts that one side of a link may have to call.

#include "common/runtime/world.hpp"
#include "mirror/config/mirror_config.hpp"

namespace sealane::mirror {

struct CalledMirror {
    runtime::Endpoint address;
    std::string principal;
    std::string link;
};

[[nodiscard]] std::vector<CalledMirror> called_mirrors(const HalfConfig& half);
// Opens a new connection, and returns whether the mirror admits this one for the link.
[[nodiscard]] runtime::Task<Result<bool>> probe_mirror(
    runtime::World& world, const MirrorConfig& config, CalledMirror peer, Instant deadline
);

}  // namespace sealane::mirror
