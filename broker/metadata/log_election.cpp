#include "broker/metadata/log_election.hpp"

#include "broker/metadata/replica_sets.hpp"
#include "common/base/assert.hpp"
#include "common/base/text.hpp"

#include <algorithm>

namespace sealane::broker {
namespace {

const ReplicaLog* log_of(const ReplicaLogs& logs, BrokerId broker) {
    const auto found = std::ranges::find(logs, broker, &ReplicaLog::broker);
    return found == logs.end() ? nullptr : &*found;
}

// The first active replica whose log is not known yet.
BrokerId first_unreported(
    const Image& image, const PartitionState& state, const ReplicaLogs& logs
) {
    for (const BrokerId replica : state.replicas) {
        const ReplicaLog* log = log_of(logs, replica);
        if (image.is_active(replica) && (log == nullptr || log->is(LogCondition::kChecking)))
            return replica;
    }
    return kNoBroker;
}

Duration time_to_wait(
    const Image& image, const PartitionState& state, const ReplicaLogs& logs, const BestLog& best
) {
    if (best.is_in_doubt() || best.completeness == Completeness::kUnknown) {
        const auto is_checking = [](const ReplicaLog& log) {
            return log.is(LogCondition::kChecking);
        };
        const auto was_longer = [&](const ReplicaLog& log) {
            return is_checking(log) && log.end > best.log->end;
        };
        if (std::ranges::any_of(logs, was_longer)) return kWaitForLongerLog;
        if ((best.is_in_doubt() && logs.size() < state.replicas.size()) ||
            std::ranges::any_of(logs, is_checking))
            return kWaitForAbsentReplicas;
    }
    return first_unreported(image, state, logs) == kNoBroker ? Duration::zero()
                                                             : kWaitForActiveReplicas;
}

LeaderSource source_of(const PartitionState& state, const BestLog& best) {
    if (best.completeness == Completeness::kUnknown) return LeaderSource::kUnclean;
    return state.elr.empty() ? LeaderSource::kLastKnown : LeaderSource::kEligible;
}

kafka::PartitionChangeRecord appoint_best(
    const Image& image, const ElectionPartition& at, const ReplicaLogs& logs, const BestLog& best
) {
    const ActiveBrokers active{.image = image};
    PartitionChange change(at.state, at.rules, active);
    // Any number of logs that look crashed may all be snapshots.
    const auto is_current = [&at](const ReplicaLog& log) {
        return has(at.state.elr, log.broker) &&
               (log.is(LogCondition::kRestarted) || log.is(LogCondition::kConfirmed));
    };
    const bool may_be_misled =
        best.completeness != Completeness::kCertain || std::ranges::none_of(logs, is_current);
    for (const BrokerId replica : without(at.state.replicas, {best.log->broker})) {
        const ReplicaLog* log = log_of(logs, replica);
        const bool was_compared = log != nullptr && log->is_intact();
        if (was_compared && log->end < best.log->committed)
            change.remove(replica, Departure::kEmpty);
        const ReplicaTail tail = at.state.tail_of(replica);
        if (best.log->is(LogCondition::kDamaged)) {
            change.set_tail(replica, ReplicaTail::kSuperseded);
        } else if (was_compared && tail == ReplicaTail::kUncompared) {
            change.set_tail(replica, ReplicaTail::kCompared);
        } else if (!was_compared && !is_decided(tail) && may_be_misled) {
            change.set_tail(replica, ReplicaTail::kUncompared);
        }
    }
    change.appoint(best.log->broker, source_of(at.state, best));
    auto record = change.build(at.topic.id, at.id);
    SEALANE_ASSERT(record && record->leader == best.log->broker);
    return *std::move(record);
}

// No intact log is known to be complete. The metadata keeps that finding, because the report that
// shows it ends when its broker stops.
std::optional<kafka::PartitionChangeRecord> disqualify_intact(
    const Image& image, const ElectionPartition& at, const ReplicaLogs& logs
) {
    const ActiveBrokers active{.image = image};
    PartitionChange change(at.state, at.rules, active);
    for (const ReplicaLog& log : logs) {
        if (log.is_intact() &&
            has(at.state.elr.empty() ? at.state.last_known_elr : at.state.elr, log.broker))
            change.remove(log.broker, Departure::kEmpty);
    }
    return change.build(at.topic.id, at.id);
}

std::string describe_log(const ReplicaLog* log) {
    if (log == nullptr) return "is down, so its log is unknown";
    if (log->is(LogCondition::kUnusable)) return "cannot use its log; see sealane status";
    if (log->end <= log->start)
        return concat("has no records, and its log ends at offset ", log->end.value);
    std::string text = concat(
        "has offsets ",
        log->start.value,
        " to ",
        log->end.value - 1,
        ", the last from leader epoch ",
        log->epoch_before(log->end).value
    );
    if (log->unreadable > 0) {
        text += concat("; ", log->unreadable, " of them are damaged and could not be repaired");
    } else if (log->is(LogCondition::kDamaged)) {
        text += "; its log is damaged, and could not be repaired exactly";
    }
    return text;
}

std::string describe_loss(
    const PartitionState& state, const ReplicaLogs& logs, const BestLog& best
) {
    if (source_of(state, best) == LeaderSource::kEligible)
        return "none is known: the candidate has all that an eligible replica has";
    std::string text = concat("any acknowledged record from offset ", best.log->end.value, " on");
    if (best.log->unreadable > 0) text += ", and the damaged offsets";
    text += "; a replica that returns with later records sets them aside";
    if (best.log->unreadable > 0) {
        text +=
            "\n           A transaction whose marker is damaged keeps its outcome if the producer "
            "snapshot knows it, and is set aside otherwise";
    }
    for (const BrokerId replica : state.elr) {
        if (log_of(logs, replica) != nullptr || state.has_lost_log(replica)) continue;
        text += concat(
            "\n           Broker ",
            replica.value,
            " had every acknowledged record: start it instead, and nothing is lost"
        );
    }
    return text;
}

}  // namespace

bool LogReports::Report::holds_in(const Image& image) const {
    const BrokerState* broker = image.broker(log.broker);
    const PartitionState* state = image.partition(log.topic_id, log.partition);
    return broker != nullptr && broker->epoch == broker_epoch && state != nullptr &&
           state->leader == kNoBroker && state->leader_epoch == log.leader_epoch;
}

void LogReports::add(
    const Image& image, const kafka::ReportReplicaLogsRequest& request, Instant now
) {
    std::erase_if(reports_, [&image](const auto& entry) { return !entry.second.holds_in(image); });
    for (const auto& log : request.logs) {
        Report report{request.broker_epoch, {log, request.broker_id, now}};
        if (!report.holds_in(image)) continue;
        const std::tuple key(log.topic_id, log.partition, request.broker_id);
        if (const auto known = reports_.find(key); known != reports_.end())
            report.log.since = known->second.log.since;
        reports_.insert_or_assign(key, std::move(report));
    }
}

ReplicaLogs LogReports::of(const Image& image, const ElectionPartition& at) const {
    ReplicaLogs logs;
    for (const BrokerId replica : at.state.replicas) {
        const auto found = reports_.find({at.topic.id, at.id, replica});
        if (found != reports_.end() && image.is_active(replica) && found->second.holds_in(image))
            logs.push_back(found->second.log);
    }
    return logs;
}

std::optional<kafka::PartitionChangeRecord> elect_by_logs(
    const Image& image, const ElectionPartition& at, const ReplicaLogs& logs, Instant now
) {
    SEALANE_ASSERT(at.state.leader == kNoBroker);
    if (!compares_logs(at.state, {.image = image})) return std::nullopt;
    const BestLog best = best_log(at.state, logs);
    if (best.log == nullptr) return std::nullopt;
    if (best.completeness == Completeness::kUnknown && !at.rules.unclean_leader_election)
        return disqualify_intact(image, at, logs);
    if (now - best.log->since < time_to_wait(image, at.state, logs, best)) return std::nullopt;
    return appoint_best(image, at, logs, best);
}

std::optional<kafka::PartitionChangeRecord> hear_objection(
    const Image& image, const ElectionPartition& at, BrokerId follower
) {
    SEALANE_ASSERT(at.state.leader != kNoBroker);
    if (!image.is_active(follower) || is_decided(at.state.tail_of(follower))) return std::nullopt;
    const ActiveBrokers active{.image = image};
    PartitionChange change(at.state, at.rules, active);
    if (compares_logs(at.state, active)) {
        change.set_isr({});
        change.set_tail(follower, ReplicaTail::kUncompared);
    } else {
        change.remove(follower, Departure::kWithLog);
        change.set_tail(follower, ReplicaTail::kCompared);
    }
    return change.build(at.topic.id, at.id);
}

Result<ForcedElection> force_by_logs(
    const Image& image, const ElectionPartition& at, const ReplicaLogs& logs
) {
    if (const BrokerId unknown = first_unreported(image, at.state, logs); unknown != kNoBroker) {
        return fail(
            ErrorCode::kEligibleLeadersNotAvailable,
            concat(
                "broker ",
                unknown.value,
                " has not finished checking its log; rerun the election, or stop that broker to "
                "elect without it"
            )
        );
    }
    const BestLog best = best_log(at.state, logs);
    if (best.log == nullptr) {
        return fail(
            ErrorCode::kEligibleLeadersNotAvailable,
            "no running replica can use its log; see sealane status"
        );
    }
    std::string text =
        concat("candidate  broker ", best.log->broker.value, " ", describe_log(best.log), "\n");
    for (const BrokerId replica : without(at.state.replicas, {best.log->broker}))
        text += concat(
            "other      broker ", replica.value, " ", describe_log(log_of(logs, replica)), "\n"
        );
    text += "loss       " + describe_loss(at.state, logs, best) + "\n";
    return ForcedElection{
        appoint_best(image, at, logs, best),
        std::move(text),
        may_lose_records(source_of(at.state, best))
    };
}

}  // namespace sealane::broker
