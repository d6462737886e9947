#pragma once
// Every kind of finding about a cluster, a link or a pair. Codes are stable: JSON, the alerts and
// the manual share them.

#include "common/link/link_health.hpp"

#include <cstdint>
#include <optional>
#include <span>
#include <string_view>
#include <vector>

namespace sealane::topology {

// In the order of rank: a link's first finding with a verdict gives the link its verdict.
enum class FindingKind : std::uint8_t {
    // A link whose primary has changed, or is changing.
    kFailoverBlocked,
    kFailingOver,
    kTargetAbandoned,
    kFailedBack,
    kSourceNotFenced,
    kSourceFenced,
    kNoReverseLink,
    kSourceFollows,
    // Faults that the clusters of a link show.
    kStandbyWritten,
    kWaveNotRejoined,
    kTargetLostRecords,
    kTargetNotRejoined,
    kPaused,
    kPromoted,
    kNotRegistered,
    kTopicHidden,
    kSourceCloned,
    kSourceReplaced,
    kSourceEmptied,
    kTopicRecreated,
    kTopicDeleted,
    kTopicExists,
    kLogsDiverged,
    kSourceTruncated,
    kRecordsExpired,
    kNoPrimary,
    // What the mirrors report, and what could not be asked.
    kLinkBroken,
    kSourceLost,
    kTargetLost,
    kLinkStalled,
    kAwaitsRefill,
    kSwitchingOver,
    kClusterRefuses,
    kClusterUnreachable,
    kCheckFailed,
    kStandbyNotFenced,
    kNoActiveTarget,
    kLeaseExpired,
    kPrimaryIsolated,
    kMirrorDown,
    kLagging,
    kLeaseWaived,
    kLeaseSuspended,
    kLeaseUnknown,
    kMirrorStarting,
    kMirrorStandby,
    kSecondTargetNotReady,
    kSecondSourceNotReady,
    kTopicNotSeen,
    kRecordsSkipped,
    kIdle,
    kNote,
    // Pairs.
    kSplitBrain,
    kTwoHistories,
    kUnheardTakeover,
    kSuccessorLost,
    kPrimaryLostData,
    kLinksRenamed,
    kPrimaryUnknown,
    kPrimaryDiskFull,
    kPrimaryLogDamaged,
    kBothDamaged,
    kCannotCommit,
    kNotServing,
    kNoListener,
    kBrokerNotReady,
    kRejoinNeeded,
    kRejoinBlocked,
    kRejoining,
    kNoContact,
    kCertificateInvalid,
    kShareGroupsStopped,
    kStandbyIncomplete,
    kStaleCopy,
    kWrongOrder,
    kWritesStalled,
    kWaiverUnheard,
    kFailoverLostRecords,
    kOutOfSync,
    kSyncUnknown,
    kLossPossible,
    kOnHold,
    kFailedOverRecently,
    kNoAutomaticFailover,
    kNoWitnessContact,
    kWitnessUnreachable,
    kMirrorMissing,
    kPeerUnreachable,
    kCertificateExpiring,
    // Findings of any status.
    kClusterUnhealthy,
    kPairRemoved,
    kCopyOfDeletedTopic,
    kOtherWarning,
    kSettingsDiffer,
    // Findings of a pair with a far standby.
    kFarPrimary,
    kFarFenceLeft,
    // It is no fault, so every other finding of a link outranks it.
    kSiteOffline,
    // What needs an operator beside a link that runs.
    kSalvageWaiting,
    kGroupStranded,
    kOpenTransaction,
    kSlowClock,
    kCompletenessStalled,
    // It is a standing warning, because only the operator knows whether sites share keys.
    kSplitKeys,
    // Findings of a cluster. Their codes are the kinds of its HealthFinding.
    kBrokerDown,
    kQuorum,
    kLeaderless,
    kUnderMinIsr,
    kUnderReplicated,
    kFewReplicas,
    kFewVoters,
    kMissingVote,
    kMetadataFailed,
    kBrokerIsolated,
    kWrongAddress,
    kUnreachableAddress,
    kDiskFull,
    kDiskFilling,
    kRepairLacksSpace,
    kDiskOffline,
    kDiskReadOnly,
    kDiskStalled,
    kDiskAbandoned,
    kDiskMoveBlocked,
    kLogOffline,
    kLogDamaged,
    kRecordsLost,
    kRecordsSetAside,
    kUpkeepOverdue,
    kCleanupPaused,
    kTierUnreachable,
    kTierBehind,
    kTierDamaged,
    kDiskSaturated,
    kShardSaturated,
    kFileDescriptors,
    kTooManyConnections,
    kLowMemory,
    kTlsFiles,
    kDefaultsDiffer,
    kClockSkew,
    kFutureTimestamp,
    kLateTransaction,
    kAuditDelayed,
    kAuditBlocked,
    kLinkUnreadable,
    kExpiredForLink,
    kUnfinishedRestore,
};

// A pair with a problem is not ready, and one with a risk is not protected.
enum class FindingLevel : std::uint8_t { kProblem, kRisk, kWarning, kInfo };

// Whether applications can write, from the best answer to the worst. kBoth is a split brain.
enum class Writes : std::uint8_t { kYes, kUnknown, kPartly, kNo, kBoth };

inline constexpr int kCanWait = 6;
inline constexpr int kNeedsNoAction = 8;

struct CatalogueRow {
    FindingKind kind;
    std::string_view code;
    std::optional<LinkHealth> verdict;
    FindingLevel level;
    Writes writes;  // the best answer that is possible with this finding
    int urgency;    // the cause with the lowest number decides the next step
    std::string_view meaning;
    std::string_view advice = {};  // "{}" stands for the finding's subject
    // Beside one of these, the finding is a symptom, and its remedy is withheld.
    std::vector<FindingKind> explained_by = {};

    // It asks for an action, but changes no verdict of a pair, link or cluster.
    [[nodiscard]] bool is_standing_warning() const {
        return level == FindingLevel::kWarning && urgency >= kCanWait && urgency < kNeedsNoAction;
    }
};

[[nodiscard]] std::span<const CatalogueRow> finding_catalogue();
[[nodiscard]] const CatalogueRow& catalogue_row(FindingKind kind);
// Null if no kind has this code.
[[nodiscard]] const CatalogueRow* find_catalogue_row(std::string_view code);
[[nodiscard]] std::string_view name_of(FindingLevel level);
[[nodiscard]] std::string_view name_of(Writes writes);

}  // namespace sealane::topology
