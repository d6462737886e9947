#pragma once
// What the mirror API and a link's stored positions have for `sealane link renew`.

#include "common/kafka/messages/mirror_types.hpp"

#include <string_view>

namespace sealane::kafka {

// An operation of AlterMirrorLink. An aggregate link accepts SourceClusterId as its source. Each
// pinned topic gets the ID that Topics has for it, or is unpinned.
inline constexpr std::int8_t kLinkReplaceSource = 74;

// A retired origin describes records that the target keeps although the source no longer has them.
// Its cluster ID ends with this text and the target offset after those records.
inline constexpr std::string_view kRetiredOrigin = "/until-";

[[nodiscard]] inline bool is_retired(const MirrorOrigin& origin) {
    return origin.cluster_id.contains(kRetiredOrigin);
}

}  // namespace sealane::kafka
