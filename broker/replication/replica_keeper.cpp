#include "broker/replication/replica_keeper.hpp"

#include "broker/replication/log_report.hpp"
#include "broker/replication/set_aside_records.hpp"

#include <set>
#include <utility>

namespace sealane::broker {

using runtime::Task;

namespace {
// New metadata ends the pause. It is for requests and disks that have failed.
constexpr Duration kRoundPause = 2s;
// A new controller has no reports, and an election that waits looks again with each report.
constexpr Duration kReportInterval = 500ms;
constexpr std::size_t kParallelRepairs = 4;

// Nearly all replicas are, and this is far cheaper than their facts.
bool is_serving(const Replica& replica) {
    return replica.condition(nullptr) == ReplicaCondition::kServing;
}
}  // namespace

Task<void> ReplicaKeeper::Lane::enter() {
    const auto turn = co_await queue_.take();
    while (free_ == 0) (void)co_await freed_.wait_until(Instant::never());
    --free_;
}

void ReplicaKeeper::Lane::leave() {
    ++free_;
    freed_.notify_all();
}

ReplicaKeeper::ReplicaKeeper(
    runtime::World& world, PartitionTable& table, Peers& peers, const ReplicationPorts& ports
)
    : world_(world),
      table_(table),
      ports_(ports),
      log_(world.log("broker.replication")),
      tasks_(world),
      repairs_(world, table, peers, tasks_),
      transition_lane_(world.waits(), 1),
      report_lane_(world.waits(), 1),
      repair_lane_(world.waits(), kParallelRepairs),
      tail_lane_(world.waits(), 1),
      objecting_(world.waits()) {}

void ReplicaKeeper::start() {
    tasks_.on_stop([this] {
        table_.context().facts_changed.notify_all();
        table_.changed().notify_all();
        for (auto& [id, pause] : pauses_) pause.ended.notify_all();
        repairs_.disconnect();
    });
    tasks_.spawn([this] { return watch_replicas(); });
    tasks_.spawn([this] { return report_leaderless_logs(); });
}

Task<void> ReplicaKeeper::stop() {
    co_await tasks_.stop_and_join();
}

std::size_t ReplicaKeeper::damaged() const {
    std::size_t count = 0;
    for (const auto& [id, replica] : table_.replicas()) {
        if (!is_serving(replica) && awaits_recovery(table_.facts(id))) ++count;
    }
    return count;
}

ReplicaAction ReplicaKeeper::next_action(const TopicPartition& id, ReplicaAttempts attempts) const {
    if (tasks_.stopping()) return ReplicaAction::kNone;
    return judge_replica(table_.facts(id, attempts)).action;
}

Task<void> ReplicaKeeper::watch_replicas() {
    while (!tasks_.stopping()) {
        for (const auto& [id, replica] : table_.replicas()) {
            const auto action = is_serving(replica) ? ReplicaAction::kNone : next_action(id);
            if (const auto found = pauses_.find(id); found != pauses_.end()) {
                Pause& pause = found->second;
                if (pause.action != action || pause.image.lock() != table_.image())
                    pause.ended.notify_all();
            } else if (action != ReplicaAction::kNone) {
                pauses_.try_emplace(id, world_.waits());
                tasks_.spawn([this, kept = id] { return keep(kept); });
            }
        }
        (void)co_await table_.context().facts_changed.wait_until(Instant::never());
    }
}

Task<void> ReplicaKeeper::report_leaderless_logs() {
    while (!tasks_.stopping()) {
        co_await table_.wait_until_followed();
        const auto image = table_.image();
        auto logs = describe_leaderless_logs(table_);
        const Instant next = logs.empty() ? Instant::never() : world_.now() + kReportInterval;
        if (!logs.empty()) (void)co_await ports_.report_logs(std::move(logs));
        if (!tasks_.stopping() && image == table_.image())
            (void)co_await table_.changed().wait_until(next);
    }
}

Task<void> ReplicaKeeper::keep(TopicPartition id) {
    Pause& pause = pauses_.at(id);
    for (;;) {
        pause.image = table_.image();
        co_await run_round(id, pause);
        // A fetcher that still has to truncate retries at least once a second.
        if (const PartitionPtr partition = table_.find(id)) partition->suspend_contest();
        pause.action = next_action(id);
        if (pause.action == ReplicaAction::kNone) break;
        if (pause.image.lock() == table_.image())
            (void)co_await pause.ended.wait_until(world_.now() + kRoundPause);
    }
    repairs_.forget(id);
    pauses_.erase(id);
}

// A round runs each action at most once, so an action that fails or does not help cannot spin.
Task<void> ReplicaKeeper::run_round(TopicPartition id, Pause& pause) {
    ReplicaAttempts attempts;
    std::set<ReplicaAction> done;
    for (;;) {
        const ReplicaCase& verdict = judge_replica(table_.facts(id, attempts));
        const ReplicaAction action = verdict.action;
        if (tasks_.stopping() || action == ReplicaAction::kNone || !done.insert(action).second)
            co_return;
        Lane* const lane = lane_of(action);
        if (lane != nullptr) co_await lane->enter();
        if (lane != nullptr || action == ReplicaAction::kRebuild)
            co_await table_.wait_until_followed();
        if (next_action(id, attempts) == action) {
            log_.debug(
                "replica needs an action",
                {{"partition", id.to_string()}, {"reason", verdict.reason}}
            );
            pause.image = table_.image();
            co_await run(id, action, attempts);
        }
        if (lane != nullptr) lane->leave();
    }
}

// A disk can lose thousands of logs at once. New metadata must not queue behind all of their
// transitions, nor a heartbeat behind all of their reports.
ReplicaKeeper::Lane* ReplicaKeeper::lane_of(ReplicaAction action) {
    switch (action) {
        case ReplicaAction::kReopen:
        case ReplicaAction::kTakeBackPredecessor:
        case ReplicaAction::kCloseForRepair:
        case ReplicaAction::kAbandonRepair:
            return &transition_lane_;
        case ReplicaAction::kReportLost:
        case ReplicaAction::kReportFound:
            return &report_lane_;
        case ReplicaAction::kRepair:
        case ReplicaAction::kRepairWithLoss:
            return &repair_lane_;
        case ReplicaAction::kSetTailAside:
            return &tail_lane_;
        case ReplicaAction::kRebuild:  // its steps enter their own lanes
        case ReplicaAction::kNone:
        case ReplicaAction::kObject:
        case ReplicaAction::kDropTail:
            return nullptr;
    }
    std::unreachable();
}

Task<void> ReplicaKeeper::run(TopicPartition id, ReplicaAction action, ReplicaAttempts& attempts) {
    const Uuid topic_id = table_.image()->topic(id.topic)->id;
    const PartitionPtr partition = table_.find(id);
    switch (action) {
        case ReplicaAction::kNone:
            co_return;
        case ReplicaAction::kReopen:
            co_return co_await reopen(id, topic_id, attempts);
        case ReplicaAction::kReportLost:
            co_return co_await report_lost(id, topic_id, attempts);
        case ReplicaAction::kReportFound:
            co_return co_await report_found(id, topic_id);
        case ReplicaAction::kRebuild:
            co_return co_await rebuild(id, topic_id, attempts);
        case ReplicaAction::kAbandonRepair:
            if (!co_await repairs_.check_room_for_copy(id)) co_return;
            [[fallthrough]];
        case ReplicaAction::kTakeBackPredecessor:
        case ReplicaAction::kCloseForRepair:
            warn_if_failed(
                "replica not rebuilt", id, co_await table_.perform(id, action, attempts)
            );
            co_return;
        case ReplicaAction::kRepair:
            co_return co_await repair(id, LogRepair::Loss::kRefused);
        case ReplicaAction::kRepairWithLoss:
            co_return co_await repair(id, LogRepair::Loss::kAccepted);
        case ReplicaAction::kObject:
            co_return co_await object(partition, attempts);
        case ReplicaAction::kSetTailAside:
            co_return co_await set_tail_aside(partition);
        case ReplicaAction::kDropTail:
            partition->release_tail(*partition->contested_tail());
            co_return;
    }
}

Task<void> ReplicaKeeper::reopen(TopicPartition id, Uuid topic_id, ReplicaAttempts& attempts) {
    const bool was_reported = table_.replica(id)->is_loss_reported;
    const Status reopened = co_await table_.perform(id, ReplicaAction::kReopen, attempts);
    attempts.has_tried_reopening = true;
    if (reopened && was_reported) co_await report_found(id, topic_id);
}

Task<void> ReplicaKeeper::report_lost(TopicPartition id, Uuid topic_id, ReplicaAttempts& attempts) {
    log_.error("replica is damaged", {{"partition", id.to_string()}, {"cause", *table_.fault(id)}});
    const Status reported = co_await ports_.report_lost(id, topic_id);
    warn_if_failed("damage not reported", id, reported);
    if (!reported) co_return;
    table_.note_loss_reported(id, topic_id);
    attempts.has_reported_loss = true;
}

Task<void> ReplicaKeeper::report_found(TopicPartition id, Uuid topic_id) {
    warn_if_failed("repaired replica not reported", id, co_await ports_.report_found(id, topic_id));
}

Task<void> ReplicaKeeper::rebuild(TopicPartition id, Uuid topic_id, ReplicaAttempts& attempts) {
    const bool was_missing = table_.fault(id)->code() == ErrorCode::kLogDirNotFound;
    if (table_.may_restore_segments(id)) {
        co_await repair_lane_.enter();
        const auto restored = co_await repairs_.restore_segments(id, attempts);
        repair_lane_.leave();
        if (!restored) warn_if_failed("segments not restored", id, fail(restored.error()));
        if (restored.value_or(true)) co_return;
    }
    co_await transition_lane_.enter();
    Status rebuilt = fail(ErrorCode::kReplicaNotAvailable);
    if (next_action(id, attempts) == ReplicaAction::kRebuild &&
        co_await repairs_.check_room_for_copy(id))
        rebuilt = co_await table_.perform(id, ReplicaAction::kRebuild, attempts);
    transition_lane_.leave();
    warn_if_failed("replica not rebuilt", id, rebuilt);
    // A log that could not be moved stays closed until the next round.
    attempts.has_tried_reopening = true;
    if (!rebuilt) co_return;
    ++rebuilt_;
    // The replacement of a missing log stays marked as lost until it joins the ISR, so that an
    // unclean election prefers any other replica.
    if (!was_missing) co_await report_found(id, topic_id);
}

Task<void> ReplicaKeeper::repair(TopicPartition id, LogRepair::Loss loss) {
    const std::shared_ptr<RepairJob> job = table_.replica(id)->repair();
    // An attempt reads from several disks, which is too much work for every new image.
    if (loss == LogRepair::Loss::kRefused && world_.now() < job->retry_at) co_return;
    warn_if_failed("replica not repaired", id, co_await repairs_.attempt(*job, loss));
    job->retry_at = world_.now() + kRoundPause;
}

// The objections that arise during one request share the next one.
Task<void> ReplicaKeeper::object(PartitionPtr partition, ReplicaAttempts& attempts) {
    auto& log = unsent_objections_.emplace_back();
    log.topic_id = partition->topic_id();
    log.partition = partition->id().partition;
    log.leader_epoch = partition->leader_epoch();
    const std::uint64_t request = objection_requests_;
    const auto turn = co_await objecting_.take();
    if (request == objection_requests_ && !tasks_.stopping()) {
        ++objection_requests_;
        last_objection_ = co_await ports_.report_logs(std::exchange(unsent_objections_, {}));
    }
    attempts.is_objection_unheard =
        !last_objection_ && last_objection_.error().code() == ErrorCode::kUnsupportedVersion;
}

Task<void> ReplicaKeeper::set_tail_aside(PartitionPtr partition) {
    const Status saved =
        co_await set_aside_contested_tail(partition->directory(), partition, tasks_);
    // Moving the whole log aside takes no space.
    if (!saved && saved.error().code() == ErrorCode::kNoSpace && !partition->closed()) {
        (void)partition->retire_if("the disk has no room for a copy of only those records");
        co_return;
    }
    warn_if_failed(
        "records cannot be set aside, so the replica stays out of sync", partition->id(), saved
    );
}

// An action that is no longer needed has not failed.
void ReplicaKeeper::warn_if_failed(
    std::string_view message, const TopicPartition& id, const Status& done
) {
    if (done || done.error().is_stopped() || done.error().code() == ErrorCode::kReplicaNotAvailable)
        return;
    log_.warning(message, {{"partition", id.to_string()}, {"error", done.error()}});
}

}  // namespace sealane::broker
