#pragma once
// `sealane` derives some keys of link halves that a mirror of version 0.4.0 would refuse, although
// the topology file is unchanged. It writes them into a list of their own. That version skips the
// list, because it drops all top-level keys that begin with "x-". Each item names its half by
// `link`, `role`, `cluster` and `target.cluster`.
//
// Only a key without which a mirror behaves as 0.4.0 did may go there. Keys of a later release need
// another list, which this version will skip in turn.

#include <string_view>

namespace sealane::config {

inline constexpr std::string_view kAddedKeysList = "x-halves-after-0.4.0";

}  // namespace sealane::config
