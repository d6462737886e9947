#include "broker/replication/replica_condition.hpp"

#include "broker/metadata/replica_sets.hpp"
#include "common/base/assert.hpp"

#include <algorithm>
#include <array>

namespace sealane::broker {

namespace {
namespace replica_table {

using enum ReplicaCondition;
using Action = ReplicaAction;
using Leader = ReplicaStanding::Leader;
using Facts = const ReplicaFacts&;

bool may_begin_repair(Facts f) {
    return f.standing.leader == Leader::kNone && !f.standing.is_sole && f.condition != kRepairing &&
           f.condition != kRepaired;
}

bool needs_repair(Facts f) {
    return may_begin_repair(f) &&
           (f.has_longer_predecessor || (f.standing.is_marked_lost && f.is_repairable));
}

// A repair that can begin takes precedence over whatever else the condition calls for.
bool is(Facts f, ReplicaCondition condition) {
    return f.condition == condition && !needs_repair(f);
}

bool is_lost(Facts f) {
    return !f.standing.is_sole &&
           (is(f, kDamaged) || (is(f, kUnopenable) && f.attempts.has_tried_reopening));
}

bool controller_knows_loss(Facts f) {
    return f.is_loss_reported && (f.standing.is_marked_lost || f.attempts.has_reported_loss);
}

bool is_dispensable(Facts f) {
    return f.standing.leader == Leader::kOther && !f.standing.is_counted_on;
}

bool is_tail_salvaged(Facts f) {
    return f.is_tail_given_up && f.tail != ReplicaTail::kCompared;
}

bool is_contest_over(Facts f) {
    return is_decided(f.tail) || f.attempts.is_objection_unheard;
}

constexpr auto kCases = std::to_array<ReplicaCase>({
    {"its log has no known fault",
     [](Facts f) {
         return is(f, kOpening) || is(f, kServing) || is(f, kComparing) || is(f, kCopying);
     },
     Action::kNone},

    {"its leader lacks records that may be committed",
     [](Facts f) { return is(f, kContesting) && !is_tail_salvaged(f) && !is_contest_over(f); },
     Action::kObject},
    {"no election will bring back the records that its leader lacks",
     [](Facts f) { return is(f, kContesting) && !is_tail_salvaged(f) && is_contest_over(f); },
     Action::kSetTailAside},
    {"a link's rejoin has dealt with the records that its leader lacks",
     [](Facts f) { return is(f, kContesting) && is_tail_salvaged(f); },
     Action::kDropTail},

    {"its disk is offline", [](Facts f) { return is(f, kOffline); }, Action::kNone},
    {"the shortage may have ended", [](Facts f) { return is(f, kAwaitingRoom); }, Action::kReopen},
    {"its log is damaged, and there is no other copy",
     [](Facts f) { return (is(f, kDamaged) || is(f, kUnopenable)) && f.standing.is_sole; },
     Action::kNone},
    {"its log may open now",
     [](Facts f) {
         return is(f, kUnopenable) && !f.standing.is_sole && !f.attempts.has_tried_reopening;
     },
     Action::kReopen},
    {"the controller must not count on its damaged log",
     [](Facts f) { return is_lost(f) && !controller_knows_loss(f); },
     Action::kReportLost},
    {"its log is damaged, but no other replica has taken over",
     [](Facts f) { return is_lost(f) && controller_knows_loss(f) && !is_dispensable(f); },
     Action::kNone},
    {"its log is damaged, and another replica has taken over",
     [](Facts f) { return is_lost(f) && controller_knows_loss(f) && is_dispensable(f); },
     Action::kRebuild},

    {"its copy cannot finish without a leader",
     [](Facts f) { return needs_repair(f) && f.has_longer_predecessor; },
     Action::kTakeBackPredecessor},
    {"it is marked as lost, and has no leader to copy from",
     [](Facts f) { return needs_repair(f) && !f.has_longer_predecessor; },
     Action::kCloseForRepair},
    {"the other replicas may have the batches that it lacks",
     [](Facts f) { return is(f, kRepairing) && f.standing.leader == Leader::kNone; },
     Action::kRepair},
    // No other election makes a closed replica the leader.
    {"an unclean election has chosen its damaged log",
     [](Facts f) { return is(f, kRepairing) && f.standing.leader == Leader::kSelf; },
     Action::kRepairWithLoss},
    {"another replica leads, but the controller still counts on this one",
     [](Facts f) {
         return is(f, kRepairing) && f.standing.leader == Leader::kOther &&
                f.standing.is_counted_on;
     },
     Action::kNone},
    {"another replica has taken over during its repair",
     [](Facts f) { return is(f, kRepairing) && is_dispensable(f); },
     Action::kAbandonRepair},
    {"its log is repaired", [](Facts f) { return is(f, kRepaired); }, Action::kReportFound},
});

}  // namespace replica_table
}  // namespace

ReplicaStanding ReplicaStanding::of(const PartitionState& state, BrokerId replica) {
    const Leader elected = state.leader == replica ? Leader::kSelf : Leader::kOther;
    return {
        .leader = state.leader == kNoBroker ? Leader::kNone : elected,
        .is_sole = state.replicas.size() < 2,
        .is_counted_on = has(state.isr, replica) || has(state.elr, replica) ||
                         has(state.last_known_elr, replica),
        .is_marked_lost = state.has_lost_log(replica),
    };
}

std::span<const ReplicaCase> replica_cases() {
    return replica_table::kCases;
}

const ReplicaCase& judge_replica(const ReplicaFacts& facts) {
    const auto cases = replica_cases();
    const auto found = std::ranges::find_if(cases, [&facts](const ReplicaCase& row) {
        return row.matches(facts);
    });
    SEALANE_ASSERT(found != cases.end());
    return *found;
}

bool awaits_recovery(const ReplicaFacts& facts) {
    using enum ReplicaCondition;
    const ReplicaCondition condition = facts.condition;
    if (condition == kDamaged || condition == kUnopenable) return !facts.standing.is_sole;
    return condition == kAwaitingRoom || condition == kRepairing || condition == kRepaired;
}

RetirementReason judge_retired_log(const RetiredLog& log) {
    using enum RetirementReason;
    const bool is_intact_loser =
        log.fault == ReplicaFault::kOutdated && has_lost_election(log.tail);
    if (log.guards_start) return kRevertedRetention;
    if (log.fault == ReplicaFault::kContradicting) return kContradiction;
    if (is_overruled(log.stated_tail)) return kOverruled;
    if (is_intact_loser && has_lost_election(log.stated_tail)) return kLostElection;
    if (has_missed_election(log.stated_tail)) return kMissedElection;
    if (is_intact_loser) return kSuspectEpochs;
    return log.is_replaced ? kReplacedDirectory : kRedundant;
}

bool may_be_taken_back(const RetiredLog& log) {
    return log.fault == ReplicaFault::kDamaged &&
           judge_retired_log(log) == RetirementReason::kRedundant;
}

}  // namespace sealane::broker
