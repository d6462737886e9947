#pragma once
// The kinds of DescribeLogDirsResponse::Condition. Brokers report them, and `sealane cluster
// health` shows them under the same names.

#include "common/base/ids.hpp"

#include <string>
#include <string_view>

namespace sealane::kafka::condition {

inline constexpr std::string_view kDiskFull = "disk-full";
// One of several data directories. Condition::directory is its path.
inline constexpr std::string_view kDiskOffline = "disk-offline";
inline constexpr std::string_view kDiskReadOnly = "disk-read-only";
inline constexpr std::string_view kDiskFilling = "disk-filling";
inline constexpr std::string_view kLogOffline = "log-offline";
inline constexpr std::string_view kMetadataFailed = "metadata-failed";
inline constexpr std::string_view kLinkUnreadable = "link-unreadable";
inline constexpr std::string_view kFileDescriptors = "file-descriptors";
inline constexpr std::string_view kConnections = "connections";
inline constexpr std::string_view kMemory = "memory";
inline constexpr std::string_view kFutureTimestamp = "future-timestamp";
inline constexpr std::string_view kClockSkew = "clock-skew";
// A partition lacks committed records that the broker has set aside.
inline constexpr std::string_view kRecordsLost = "records-lost";
// The broker has set aside other records: a damaged log, or some that may not have been committed.
inline constexpr std::string_view kRecordsSetAside = "records-set-aside";
inline constexpr std::string_view kLogDamaged = "log-damaged";  // and waiting for a repair
inline constexpr std::string_view kRepairLacksSpace = "repair-lacks-space";
// The scrub, compaction or retention has not completed a pass for too long.
inline constexpr std::string_view kUpkeepOverdue = "upkeep-overdue";
inline constexpr std::string_view kDefaultsDiffer = "defaults-differ";
inline constexpr std::string_view kLateTransaction = "late-transaction";
inline constexpr std::string_view kTlsFiles = "tls-files";
// The tier's store fails; uploads wait for another reason; an object is missing or damaged.
inline constexpr std::string_view kTierUnreachable = "tier-unreachable";
inline constexpr std::string_view kTierBehind = "tier-behind";
inline constexpr std::string_view kTierDamaged = "tier-damaged";
// Audit events wait for their topic: briefly, as during an election, or for longer.
inline constexpr std::string_view kAuditDelayed = "audit-delayed";
inline constexpr std::string_view kAuditBlocked = "audit-blocked";
// These two concern the whole cluster, so every broker reports them.
inline constexpr std::string_view kCleanupPaused = "cleanup-paused";
inline constexpr std::string_view kFewVoters = "few-voters";
// These two are about the advertised address of another broker.
inline constexpr std::string_view kWrongAddress = "wrong-address";
inline constexpr std::string_view kUnreachableAddress = "unreachable-address";
// A node with one of these two cannot commit. Other brokers report it too, so the condition names
// the node. For released clients, its message must also begin with about() of that node.
inline constexpr std::string_view kDiskStalled = "disk-stalled";
inline constexpr std::string_view kIsolated = "isolated";
// These are sent as DescribeLogDirsResponse::warnings.
inline constexpr std::string_view kDiskAbandoned = "disk-abandoned";
inline constexpr std::string_view kDiskMoveBlocked = "disk-move-blocked";
inline constexpr std::string_view kDiskSaturated = "disk-saturated";
inline constexpr std::string_view kShardSaturated = "shard-saturated";

[[nodiscard]] inline bool is_sent_as_warning(std::string_view kind) {
    return kind == kDiskAbandoned || kind == kDiskMoveBlocked || kind == kDiskSaturated ||
           kind == kShardSaturated;
}
[[nodiscard]] inline bool names_its_broker(std::string_view kind) {
    return kind == kDiskStalled || kind == kIsolated;
}
[[nodiscard]] inline std::string about(BrokerId broker) {
    return "broker " + std::to_string(broker.value) + " ";
}

}  // namespace sealane::kafka::condition
