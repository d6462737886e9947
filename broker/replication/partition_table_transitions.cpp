// The facts about a replica, and the actions that close, reopen or replace its log.

#include "broker/replication/partition_table.hpp"
#include "broker/replication/repairs.hpp"
#include "broker/replication/replica_condition_reasons.hpp"
#include "common/runtime/damaged_file.hpp"

namespace sealane::broker {

using runtime::Task;

const Error* PartitionTable::refusal_to_open(const TopicPartition& id) const {
    LogDirectory& directory = directory_of(id);
    const auto found = directory.failed().find(id);
    return found == directory.failed().end() ? nullptr : &found->second;
}

const Error* PartitionTable::fault(const TopicPartition& id) const {
    if (const Error* refusal = refusal_to_open(id)) return refusal;
    const Replica* entry = replica(id);
    return entry == nullptr ? nullptr : entry->fault();
}

ReplicaFacts PartitionTable::facts(const TopicPartition& id, ReplicaAttempts attempts) const {
    const Replica* entry = closed_ || image_ == nullptr ? nullptr : replica(id);
    const PartitionState* state = entry == nullptr ? nullptr : image_->partition(id);
    if (state == nullptr || !is_here(*state)) return {};
    const PartitionPtr partition = entry->partition();
    const ReplicaCondition condition = entry->condition(refusal_to_open(id));
    return {
        .condition = condition,
        .standing = ReplicaStanding::of(*state, node_),
        .attempts = attempts,
        .tail = partition == nullptr ? state->tail_of(node_) : partition->tail(),
        .is_tail_given_up =
            condition == ReplicaCondition::kContesting && may_drop_tail(image_, id, node_),
        .is_loss_reported = entry->is_loss_reported,
        .is_repairable = entry->is_repairable(),
        .has_longer_predecessor = entry->has_longer_predecessor(),
    };
}

void PartitionTable::note_loss_reported(const TopicPartition& id, const Uuid& topic_id) {
    const auto found = replicas_.find(id);
    if (found != replicas_.end() && image_->topic(topic_id) != nullptr)
        found->second.is_loss_reported = true;
}

Result<PartitionTable::Change> PartitionTable::change_here(const TopicPartition& id) const {
    const Image::TopicPtr topic = image_->topic(id.topic);
    const auto index = static_cast<std::size_t>(id.partition.value);
    if (topic == nullptr || index >= topic->partitions.size() ||
        !is_here(topic->partitions[index])) {
        return fail(ErrorCode::kUnknownTopicOrPartition, id.to_string());
    }
    return change_of(topic, index);
}

Task<Status> PartitionTable::perform(
    TopicPartition id, ReplicaAction action, ReplicaAttempts attempts
) {
    const auto turn = co_await turns_.take();
    if (judge_replica(facts(id, attempts)).action != action)
        co_return fail(ErrorCode::kReplicaNotAvailable);
    SEALANE_CO_TRY(const Change change, change_here(id));
    if (action == ReplicaAction::kReopen) co_return co_await reopen(change);
    if (action == ReplicaAction::kCloseForRepair) co_return co_await close_for_repair(change);
    if (action == ReplicaAction::kTakeBackPredecessor) co_return co_await take_back_predecessor(id);
    SEALANE_ASSERT(action == ReplicaAction::kRebuild || action == ReplicaAction::kAbandonRepair);
    co_return co_await rebuild(change);
}

// A leader first hands over to another in-sync replica, as it does on a full disk.
Task<Status> PartitionTable::unload(PartitionPtr partition) {
    const Error cause = *partition->log().offline_cause();
    if (partition->leads() && partition->leadership().has_successor()) {
        context_.note_full_disk(partition->directory(), reserve_access_of(partition->id().topic));
        co_return fail(cause);
    }
    (void)withdraw(partition->id());
    replicas_.at(partition->id()).log = Replica::Failed{cause};
    co_await partition->directory().unload(partition->id(), cause);
    co_return Status{};
}

Task<Status> PartitionTable::reopen(const Change& change) {
    const TopicPartition& id = change.id;
    if (const PartitionPtr partition = find(id)) SEALANE_CO_CHECK(co_await unload(partition));
    SEALANE_CO_CHECK(co_await directory_of(id).reopen(id, settings_of(change)));
    replicas_.at(id).predecessor.reset();
    log_lines_.info("log opened after all", {{"topic", id.topic}, {"partition", id.partition}});
    co_return co_await resume(change);
}

Task<Status> PartitionTable::resume(const Change& change) {
    Replica& entry = replicas_.at(change.id);
    if (entry.repair() != nullptr) entry.log = Replica::Failed{*entry.failure()};
    Status done = co_await apply(change);
    if (done) entry.is_loss_reported = false;
    changed_.notify_all();
    co_return done;
}

Task<void> PartitionTable::take_role_again(PartitionPtr partition) {
    const auto turn = co_await turns_.take();
    if (!partition->awaits_tier()) co_return;
    // apply() logs a failure.
    if (const auto change = change_here(partition->id())) (void)co_await resume(*change);
}

RetiredLog PartitionTable::retired_log(const Change& change) const {
    LogDirectory& directory = directory_of(change.id);
    const TopicPartition& id = change.id;
    RetiredLog retired{
        .stated_tail = change.state.tail_of(node_), .is_replaced = directory.is_replaced(id)
    };
    if (const PartitionPtr partition = find(id)) {
        retired.fault = partition->fault();
        retired.tail = partition->tail();
        retired.guards_start = partition->history().guards_start();
    }
    return retired;
}

// Reopening a log forgets what is known about its history, so that must be beyond doubt.
bool PartitionTable::may_restore_segments(const TopicPartition& id) const {
    const auto change = change_here(id);
    const Error* cause = fault(id);
    if (!change || cause == nullptr || !runtime::is_file_damage(*cause) || !facts(id).is_repairable)
        return false;
    if (replica(id)->predecessor) return false;
    const PartitionPtr open = find(id);
    if (open != nullptr && change->epochs == LogEpochs::kOwn &&
        open->log().epochs().latest() > change->state.leader_epoch)
        return false;
    const RetiredLog retired = retired_log(*change);
    return may_be_taken_back(retired) && retired.tail == ReplicaTail::kUncommitted;
}

Task<Status> PartitionTable::close_to_restore(TopicPartition id, ReplicaAttempts attempts) {
    const auto turn = co_await turns_.take();
    if (judge_replica(facts(id, attempts)).action != ReplicaAction::kRebuild ||
        !may_restore_segments(id))
        co_return fail(ErrorCode::kReplicaNotAvailable);
    SEALANE_CO_TRY(const Change change, change_here(id));
    co_return co_await close_for_repair(change);
}

Task<Status> PartitionTable::rebuild(const Change& change) {
    const TopicPartition& id = change.id;
    Replica& entry = replicas_.at(id);
    LogDirectory& directory = directory_of(id);
    const RetiredLog retired = retired_log(change);
    const PartitionPtr partition = withdraw(id);
    const std::string damage =
        partition != nullptr && partition->damage() ? partition->damage()->detail() : "";
    ClosedLog old = co_await directory.unload_for_repair(
        id, change.topic->id, Error(ErrorCode::kCorrupt, "being moved aside")
    );
    old.open_end = former_end(old);
    // The checkpoints no longer know a log that was taken back.
    if (entry.predecessor && entry.repair() != nullptr) old = *entry.predecessor;
    entry.predecessor.reset();
    auto kept = co_await directory.set_aside(id, reason_for_retired_log(id, retired, damage));
    if (!kept) {
        if (partition != nullptr) not_removed_.push_back(partition);
        co_return fail(std::move(kept).error());
    }
    old.directory = *kept;
    if (may_be_taken_back(retired) && !kept->empty()) entry.predecessor = std::move(old);
    made_states_.erase({id, &directory});
    log_lines_.warning(
        kept->empty() ? "missing log replaced; the replica begins anew"
                      : "damaged log moved aside; the replica begins anew",
        {{"topic", id.topic}, {"partition", id.partition}, {"kept", *kept}}
    );
    co_return co_await resume(change);
}

Task<Status> PartitionTable::close_for_repair(const Change& change) {
    Replica& entry = replicas_.at(change.id);
    const Error* known = entry.fault();
    const Error cause(
        ErrorCode::kCorrupt, known != nullptr ? known->detail() : "its log is being checked"
    );
    const PartitionPtr partition = withdraw(change.id);
    const auto job = std::make_shared<RepairJob>();
    entry.log = Replica::Repairing{cause, job};
    job->log =
        co_await directory_of(change.id).unload_for_repair(change.id, change.topic->id, cause);
    co_return Status{};
}

Task<Status> PartitionTable::take_back_predecessor(TopicPartition id) {
    LogDirectory& directory = directory_of(id);
    Replica& entry = replicas_.at(id);
    ClosedLog& old = *entry.predecessor;
    auto& files = world_.files();
    if (!co_await files.list(old.directory)) {
        entry.predecessor.reset();
        co_return fail(ErrorCode::kReplicaNotAvailable);
    }
    const std::string place = directory.set_aside_store().path(id.to_string());
    const Error cause(ErrorCode::kCorrupt, "its log is being checked");
    const PartitionPtr copy = withdraw(id);
    const auto job = std::make_shared<RepairJob>();
    entry.log = Replica::Repairing{cause, job};
    // If either step fails, the repair finds what is there.
    if (co_await directory.set_aside(id, reason_for_unfinished_copy(id)))
        (void)co_await files.rename(old.directory, place);
    co_await directory.unload(id, cause);
    (void)co_await files.sync_directory(place.substr(0, place.rfind('/')));
    co_await directory.set_aside_store().forget_removed();
    old.directory = place;
    job->log = old;
    co_return Status{};
}

Task<Status> PartitionTable::open_repaired(TopicPartition id) {
    const auto turn = co_await turns_.take();
    if (closed_ || !is_closed_for_repair(id)) co_return fail(Error::stopped());
    SEALANE_CO_TRY(const Change change, change_here(id));
    Replica& entry = replicas_.at(id);
    const Offset end = former_end(entry.repair()->log);
    SEALANE_CO_CHECK(co_await reopen(change));
    if (!closed_ && !entry.is_offline() && change.state.has_lost_log(node_))
        entry.log = Replica::Repaired{entry.partition(), end};
    co_return Status{};
}

}  // namespace sealane::broker
