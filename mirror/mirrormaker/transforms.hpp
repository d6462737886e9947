#pragma once
// A connector's Filter, InsertHeader and RegexRouter transforms as record rules and renames.

#include "mirror/config/mirror_config.hpp"
#include "mirror/mirrormaker/settings.hpp"

namespace sealane::mirror::mirrormaker {

// Transforms see the names at the target, so `half` must already have those of the policy.
void read_transforms(const Settings& connector, SettingStore& store, HalfConfig& half);

}  // namespace sealane::mirror::mirrormaker
