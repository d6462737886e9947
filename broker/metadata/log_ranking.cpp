#include "broker/metadata/log_ranking.hpp"

#include "broker/metadata/replica_sets.hpp"

#include <algorithm>
#include <functional>
#include <tuple>

namespace sealane::broker {
namespace {

// Below this offset both logs have the same history. It is 0 if they share no epoch.
Offset shared_end(const ReplicaLog& a, const ReplicaLog& b) {
    Offset shared(0);
    for (const auto& one : a.epochs) {
        for (const auto& other : b.epochs) {
            if (one.epoch == other.epoch) shared = std::max(shared, std::min(one.end, other.end));
        }
    }
    return shared;
}

const ReplicaLog* newest_log(
    const ReplicaLogs& logs, const std::function<bool(const ReplicaLog&)>& counts
) {
    const auto rank = [](const ReplicaLog& log) {
        return std::tuple(
            log.epoch_before(log.end), log.end.value - log.unreadable, log.is_intact()
        );
    };
    const ReplicaLog* best = nullptr;
    for (const ReplicaLog& log : logs) {
        if (counts(log) && (best == nullptr || rank(log) > rank(*best))) best = &log;
    }
    return best;
}

// Whether `other` has committed records that `best` lacks, and everything of `best` below `needed`.
// The newest epoch alone does not decide that: a leader can commit records of an older epoch
// without writing one of its own.
bool has_more_committed(
    const ReplicaLog& other, const ReplicaLog& best, Offset needed, ReplicaTail tail
) {
    const Offset shared = shared_end(other, best);
    if (other.committed <= std::max(shared, best.start)) return false;
    if (other.epoch_before(other.committed) > best.epoch_before(best.end)) return true;
    // Its log start counts only for records that it can have had. After an election that it missed,
    // the leader may have used the same offsets again.
    const bool can_have_deleted = other.epoch_before(other.end) >= best.epoch_before(needed) ||
                                  (other.start == other.end && tail == ReplicaTail::kUncommitted);
    return other.committed > needed &&
           (needed <= shared || (can_have_deleted && needed <= other.start));
}

// Electing a log that continues a complete one is always safe.
bool continues_log(const ReplicaLog& other, const ReplicaLog& best, Offset needed) {
    const Offset shared = shared_end(other, best);
    return other.end > shared && shared >= needed;
}

Completeness completeness_of(const PartitionState& state, const ReplicaLogs& logs) {
    std::size_t eligible = 0;
    bool has_last_leader = false;
    for (const ReplicaLog& log : logs) {
        if (!log.is_intact()) continue;
        has_last_leader = has_last_leader || has(state.last_known_elr, log.broker);
        if (!has(state.elr, log.broker)) continue;
        if (++eligible == 2 || log.is(LogCondition::kConfirmed)) return Completeness::kCertain;
    }
    const bool is_probable = eligible > 0 || (has_last_leader && state.elr.empty());
    return is_probable ? Completeness::kProbable : Completeness::kUnknown;
}

}  // namespace

LeaderEpoch ReplicaLog::epoch_before(Offset offset) const {
    if (offset <= start) return kNoLeaderEpoch;
    const auto found =
        std::ranges::find_if(epochs, [offset](const auto& one) { return one.end >= offset; });
    return found == epochs.end() ? kNoLeaderEpoch : found->epoch;
}

BestLog best_log(const PartitionState& state, const ReplicaLogs& logs) {
    const Completeness completeness = completeness_of(state, logs);
    const auto can_lead = [completeness](const ReplicaLog& log) {
        return log.is_intact() ||
               (completeness == Completeness::kUnknown && log.is(LogCondition::kDamaged));
    };
    // Records that an earlier decision gave up do not return, unless no other log has any.
    const auto may_claim = [&](const ReplicaLog& log) {
        const bool is_given_up =
            is_decided(state.tail_of(log.broker)) || log.is(LogCondition::kSuspect);
        return can_lead(log) && (completeness == Completeness::kUnknown || !is_given_up);
    };
    const ReplicaLog* best = newest_log(logs, [&state](const ReplicaLog& log) {
        return log.is_intact() && has(state.elr, log.broker);
    });
    const bool is_eligible = best != nullptr;
    if (!is_eligible) best = newest_log(logs, may_claim);
    if (best == nullptr) return {};
    for (const ReplicaLog& other : logs) {
        if (&other == best || !other.is_intact() || !may_claim(other)) continue;
        const ReplicaTail tail = state.tail_of(other.broker);
        const bool is_late = tail == ReplicaTail::kUncompared;
        // Nothing has been committed without an eligible replica.
        const bool may_have_committed = is_eligible && !has(state.elr, other.broker);
        const bool in_doubt = is_late || completeness == Completeness::kProbable;
        if (has_more_committed(
                other, *best, may_have_committed ? best->uncommitted : best->committed, tail
            ) ||
            (in_doubt && continues_log(other, *best, best->uncommitted))) {
            best = &other;
        }
    }
    const BestLog chosen{best, completeness};
    // Either choice can lose records then, so an operator decides.
    const ReplicaLog* longer = newest_log(logs, [&](const ReplicaLog& log) {
        return chosen.is_in_doubt() && log.is(LogCondition::kDamaged) &&
               !is_decided(state.tail_of(log.broker)) && continues_log(log, *best, best->end);
    });
    return longer == nullptr ? chosen : BestLog{longer, Completeness::kUnknown};
}

}  // namespace sealane::broker
