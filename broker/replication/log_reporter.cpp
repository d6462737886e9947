#include "broker/replication/log_reporter.hpp"

#include "broker/metadata/replica_sets.hpp"

#include <algorithm>

namespace sealane::broker {

using runtime::Task;

namespace {

// A new controller has no reports, and an election that waits looks again with each report.
constexpr Duration kReportInterval = 500ms;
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

}  // namespace

void LogReporter::start() {
    tasks_.on_stop([this] { table_.changed().notify_all(); });
    tasks_.spawn([this] { return run(); });
}

Task<void> LogReporter::stop() {
    co_await tasks_.stop_and_join();
}

Task<void> LogReporter::run() {
    while (!tasks_.stopping()) {
        co_await table_.wait_until_followed();
        const auto image = table_.image();
        std::vector<Log> logs;
        for (const TopicPartition& id : table_.leaderless()) {
            const PartitionState& state = *image->partition(id);
            Log& log = logs.emplace_back();
            log.topic_id = image->topic(id.topic)->id;
            log.partition = id.partition;
            log.leader_epoch = state.leader_epoch;
            log.condition = std::to_underlying(describe(id, state, log));
        }
        const Instant next = logs.empty() ? Instant::never() : world_.now() + kReportInterval;
        if (!logs.empty()) (void)co_await ports_.report_logs(std::move(logs));
        if (!tasks_.stopping() && image == table_.image())
            (void)co_await table_.changed().wait_until(next);
    }
}

LogCondition LogReporter::describe(const TopicPartition& id, const PartitionState& state, Log& log)
    const {
    if (const Repairs::Progress* progress = repairs_.progress(id)) {
        if (std::holds_alternative<Repairs::Unusable>(*progress)) return LogCondition::kUnusable;
        const auto* incomplete = std::get_if<Repairs::Incomplete>(progress);
        if (incomplete == nullptr) {
            log.end = repairs_.durable_end(id);
            return LogCondition::kChecking;
        }
        log.start = incomplete->survey.bounds.log_start;
        // Its high watermark is gone, and a shorter log must not win for knowing its own.
        log.committed = log.uncommitted = log.end = incomplete->prospect.end;
        log.unreadable = incomplete->prospect.unreadable;
        describe_epochs(incomplete->survey.epochs, log);
        return LogCondition::kDamaged;
    }
    if (table_.has_longer_predecessor(id)) return LogCondition::kChecking;
    const PartitionPtr partition = table_.find(id);
    if (partition == nullptr || table_.fault(id) != nullptr ||
        state.has_lost_log(table_.context().self))
        return repairs_.can_repair(id) ? LogCondition::kChecking : LogCondition::kUnusable;
    log.start = partition->log_start();
    log.uncommitted = log.end = partition->log_end();
    log.committed = partition->committed();
    // Only the last leader knows which of its own records were not committed.
    const PartitionLeader& led = partition->leadership();
    if (led.epoch() != kNoLeaderEpoch && led.epoch() + 1 == state.leader_epoch)
        log.uncommitted = std::max(log.committed, led.epoch_start());
    describe_epochs(partition->log().epochs(), log);
    if (partition->history().was_in_sync()) return LogCondition::kConfirmed;
    const BrokerId self = table_.context().self;
    if (partition->history().has_suspect_epochs() && !has(state.elr, self) &&
        !has(state.last_known_elr, self))
        return LogCondition::kSuspect;
    return table_.directory().was_clean() ? LogCondition::kRestarted : LogCondition::kCrashed;
}

}  // namespace sealane::broker
