#pragma once
// The consumer groups that Sealane creates for itself.

#include <string_view>

namespace sealane {

// Such a group marks the topics of a restore with new offsets. Links do not replicate it, because
// a copy could outlive the restore and make complete topics look unfinished.
inline constexpr std::string_view kRestoreGroupPrefix = "sealane-restore-";

}  // namespace sealane
