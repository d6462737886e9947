#pragma once
// The consumer groups that Sealane creates for itself.

#include <string_view>

namespace sealane {

// Such a group marks the topics of a restore with new offsets. Links do not replicate it, because
// a copy could outlive the restore and make complete topics look unfinished.
inline constexpr std::string_view kRestoreGroupPrefix = "sealane-restore-";
inline constexpr std::size_t kRestoreIdDigits = 16;

// An application's group may have the same prefix.
[[nodiscard]] constexpr bool is_restore_group(std::string_view name) {
    if (!name.starts_with(kRestoreGroupPrefix)) return false;
    name.remove_prefix(kRestoreGroupPrefix.size());
    return name.substr(0, name.find('-')).size() == kRestoreIdDigits &&
           name.find_first_not_of("0123456789abcdef-") == std::string_view::npos;
}

}  // namespace sealane
