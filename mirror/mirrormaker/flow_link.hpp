#pragma once
// One flow of MirrorMaker as an aggregate link.

#include "mirror/config/mirror_config.hpp"
#include "mirror/mirrormaker/flow.hpp"

namespace sealane::mirror::mirrormaker {

// The link's producer half, without its cluster and socket. Whatever the mirror would do
// differently from MirrorMaker is refused in `store`.
[[nodiscard]] HalfConfig link_of_flow(const Flow& flow, SettingStore& store);

}  // namespace sealane::mirror::mirrormaker
