#pragma once
// The condition of a replica, and the table of cases that decides what the broker does about it.
// A core: detectors report facts, PartitionTable gathers them, and ReplicaKeeper runs the action.

#include "broker/metadata/partition_list.hpp"

#include <span>
#include <string_view>

namespace sealane::broker {

enum class ReplicaCondition : std::uint8_t {
    kOpening,       // its log has not been opened or created yet
    kServing,       // it leads or follows, and has no known fault
    kComparing,     // it compares the end of its log with the leader's
    kCopying,       // it replaces a damaged log, and has not joined the ISR yet
    kContesting,    // it has refused to truncate records that may be committed
    kAwaitingRoom,  // a lack of space or descriptors, or a read-only disk, keeps its log offline
    kOffline,     // its disk has failed, is absent, or was lost while the controller counted on it
    kUnopenable,  // its log is missing or does not open
    kDamaged,     // its open log is damaged, outdated or offline
    kRepairing,   // its log is closed, and is repaired from the files of the other replicas
    kRepaired,    // its log is open again, but the controller still marks it as lost
};

enum class ReplicaAction : std::uint8_t {
    kNone,
    kReopen,
    kReportLost,
    kReportFound,
    kRebuild,  // restores damaged segments, or else sets the log aside and copies the leader's
    kTakeBackPredecessor,
    kCloseForRepair,
    kRepair,
    kRepairWithLoss,  // gives up the offsets that no replica can supply
    kAbandonRepair,   // as kRebuild, but the replica stays marked as lost until it joins the ISR
    kObject,          // asks the controller for another election
    kSetTailAside,
    kDropTail,
};

// What the partition's state says about one of its replicas.
struct ReplicaStanding {
    enum class Leader : std::uint8_t { kNone, kSelf, kOther };
    Leader leader = Leader::kNone;
    bool is_sole = false;
    bool is_counted_on = false;  // it is in the ISR, the ELR or the last known ELR
    bool is_marked_lost = false;

    [[nodiscard]] static ReplicaStanding of(const PartitionState& state, BrokerId replica);
};

// What has happened since the keeper last turned to the replica.
struct ReplicaAttempts {
    bool has_tried_reopening = false;
    bool has_reported_loss = false;     // the metadata may not show the mark yet
    bool is_objection_unheard = false;  // a controller of version 0.2 holds no such election
};

struct ReplicaFacts {
    ReplicaCondition condition = ReplicaCondition::kOpening;
    ReplicaStanding standing;
    ReplicaAttempts attempts;
    ReplicaTail tail = ReplicaTail::kUncommitted;  // as the replica's history has it
    bool is_tail_given_up = false;                 // by a link's rejoin
    bool is_loss_reported = false;                 // by this process
    bool is_repairable = false;                    // its files are at fault, or nothing is
    bool has_longer_predecessor = false;           // the log that it replaces is longer so far
};

struct ReplicaCase {
    std::string_view reason;
    bool (*matches)(const ReplicaFacts&);
    ReplicaAction action;
};
// Exactly one case matches any facts, so the order means nothing.
[[nodiscard]] std::span<const ReplicaCase> replica_cases();
[[nodiscard]] const ReplicaCase& judge_replica(const ReplicaFacts& facts);
// Whether the broker is working to bring the replica's log back.
[[nodiscard]] bool awaits_recovery(const ReplicaFacts& facts);

enum class ReplicaFault : std::uint8_t {
    kDamaged,
    kOutdated,       // the log is intact, but cannot be continued
    kContradicting,  // its intact, committed records are not the leader's
};

// The facts about a whole log that a rebuild sets aside.
struct RetiredLog {
    ReplicaFault fault = ReplicaFault::kDamaged;
    ReplicaTail stated_tail = ReplicaTail::kUncommitted;  // by the controller
    ReplicaTail tail = ReplicaTail::kUncommitted;         // by the replica's history
    bool guards_start = false;
    bool is_replaced = false;
};

// Why such a log may hold records that its leader lacks. The gravest reason comes first.
enum class RetirementReason : std::uint8_t {
    kRevertedRetention,
    kContradiction,
    kOverruled,
    kLostElection,
    kMissedElection,
    kSuspectEpochs,
    kReplacedDirectory,
    kRedundant,  // the leader has all of its committed records
};
[[nodiscard]] RetirementReason judge_retired_log(const RetiredLog& log);
// Whether the log may be taken back for a repair if the leader fails during the copy.
[[nodiscard]] bool may_be_taken_back(const RetiredLog& log);

}  // namespace sealane::broker
