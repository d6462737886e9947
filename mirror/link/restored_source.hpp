#pragma once
// What either side of a link reports when the source has another record at a replicated offset.

#include "common/base/ids.hpp"
#include "mirror/config/mirror_config.hpp"

namespace sealane::mirror {

[[nodiscard]] inline std::string different_record_text(Offset offset) {
    return "the source has a different record at offset " + std::to_string(offset.value) +
           " than the one that was replicated";
}

// The link's status adds the advice for an aggregate link.
[[nodiscard]] inline std::string restored_source_text(Offset offset, const HalfConfig& half) {
    std::string text = different_record_text(offset) + ", as after a restore from a snapshot";
    if (!half.pair.empty()) {
        text += ". To salvage the standby's records and continue, run: sealane rejoin " + half.pair;
    } else if (half.kind == LinkKind::kReplica) {
        text +=
            ". Save the records that only the target has, and delete the topic there to copy it "
            "again";
    }
    return text;
}

}  // namespace sealane::mirror
