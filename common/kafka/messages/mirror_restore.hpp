#pragma once
// What the mirror API has for the restore of a backup.

#include <cstdint>
#include <string_view>

namespace sealane::kafka {

// A restore fills its topics through a replica link whose name begins like this.
inline constexpr std::string_view kRestoreLinkPrefix = "restore+";

// An operation of AlterMirrorLink for such a link. It pins the topics, and in the same step deletes
// those that have their names. The brokers set their logs aside.
inline constexpr std::int8_t kLinkReplaceTopics = 40;

// This topic setting marks an unfinished restore. Brokers then refuse changes of settings that
// would delete or alter records. The restore's link exists in one cluster only, but the mark
// reaches the standby.
inline constexpr std::string_view kUnfinishedRestore = "sealane.unfinished.restore";
inline constexpr std::string_view kNoRestore = "none";
// Brokers also refuse the topic's producers.
inline constexpr std::string_view kRestoreAtSameOffsets = "same-offsets";
// The restore is itself a producer.
inline constexpr std::string_view kRestoreAtNewOffsets = "new-offsets";

}  // namespace sealane::kafka
