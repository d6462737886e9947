#include "broker/replication/log_report.hpp"

#include "broker/metadata/log_ranking.hpp"
#include "broker/metadata/replica_sets.hpp"
#include "broker/replication/repairs.hpp"

#include <algorithm>

namespace sealane::broker {

namespace {

constexpr std::size_t kReportedEpochs = 32;

void describe_epochs(const EpochCache& epochs, kafka::ReportReplicaLogsRequest::Log& log) {
    Offset end = log.end;
    for (auto at = epochs.entries().rbegin();
         at != epochs.entries().rend() && log.epochs.size() < kReportedEpochs;
         ++at) {
        if (at->start >= end) continue;
        log.epochs.push_back({at->epoch, end});
        end = at->start;
    }
    std::ranges::reverse(log.epochs);
}

LogCondition describe_repair(const RepairJob& job, kafka::ReportReplicaLogsRequest::Log& log) {
    if (std::holds_alternative<RepairJob::Unusable>(job.progress)) return LogCondition::kUnusable;
    const auto* incomplete = std::get_if<RepairJob::Incomplete>(&job.progress);
    if (incomplete == nullptr) {
        log.end = former_end(job.log);
        return LogCondition::kChecking;
    }
    log.start = incomplete->survey.bounds.log_start();
    // Its high watermark is gone, and a shorter log must not win for knowing its own.
    log.committed = log.uncommitted = log.end = incomplete->prospect.end;
    log.unreadable = incomplete->prospect.unreadable;
    describe_epochs(incomplete->survey.epochs, log);
    return LogCondition::kDamaged;
}

LogCondition describe_replica(
    PartitionTable& table,
    const TopicPartition& id,
    const PartitionState& state,
    kafka::ReportReplicaLogsRequest::Log& log
) {
    const BrokerId self = table.context().self;
    const Replica* replica = table.replica(id);
    if (replica == nullptr) return LogCondition::kUnusable;
    if (const auto job = replica->repair()) return describe_repair(*job, log);
    if (replica->has_longer_predecessor()) return LogCondition::kChecking;
    if (const auto* repaired = std::get_if<Replica::Repaired>(&replica->log))
        log.end = repaired->former_end;
    const PartitionPtr partition = replica->partition();
    if (partition == nullptr || replica->fault() != nullptr || state.has_lost_log(self))
        return replica->is_repairable() ? LogCondition::kChecking : LogCondition::kUnusable;
    log.start = partition->log_start();
    log.uncommitted = log.end = partition->log_end();
    log.committed = partition->committed();
    // Only the last leader knows which of its own records were not committed.
    const PartitionLeader& led = partition->leadership();
    if (led.epoch() != kNoLeaderEpoch && led.epoch() + 1 == state.leader_epoch)
        log.uncommitted = std::max(log.committed, led.epoch_start());
    describe_epochs(partition->log().epochs(), log);
    if (partition->history().was_in_sync()) return LogCondition::kConfirmed;
    if (partition->history().has_suspect_epochs() && !has(state.elr, self) &&
        !has(state.last_known_elr, self))
        return LogCondition::kSuspect;
    return table.store().was_clean() ? LogCondition::kRestarted : LogCondition::kCrashed;
}

}  // namespace

std::vector<kafka::ReportReplicaLogsRequest::Log> describe_leaderless_logs(PartitionTable& table) {
    std::vector<kafka::ReportReplicaLogsRequest::Log> logs;
    for (const TopicPartition& id : table.leaderless()) {
        const PartitionState& state = *table.image()->partition(id);
        auto& log = logs.emplace_back();
        log.topic_id = table.image()->topic(id.topic)->id;
        log.partition = id.partition;
        log.leader_epoch = state.leader_epoch;
        log.condition = std::to_underlying(describe_replica(table, id, state, log));
    }
    return logs;
}

}  // namespace sealane::broker
