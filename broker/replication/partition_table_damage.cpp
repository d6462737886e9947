// Replicas whose logs are damaged or closed: listing, reopening and replacing them.

#include "broker/log/log_survey.hpp"
#include "broker/metadata/replica_sets.hpp"
#include "broker/replication/partition_table.hpp"
#include "common/runtime/resources.hpp"

namespace sealane::broker {

using runtime::Task;

namespace {

SetAsideReason reason_by_tail(const TopicPartition& id, ReplicaTail tail) {
    const std::string log = "a damaged or outdated log of " + id.to_string();
    if (is_overruled(tail))
        return {SetAsideKind::kLost, log + ", which an unclean election passed over"};
    if (tail == ReplicaTail::kCompared || tail == ReplicaTail::kUncompared)
        return {SetAsideKind::kDiverged, log + ", which may have records that its leader lacks"};
    return {SetAsideKind::kDamaged, log + ", which is copied anew from its leader"};
}

// `partition` is null if the log is not open.
SetAsideReason reason_for_rebuild(
    const TopicPartition& id, const PartitionPtr& partition, ReplicaTail tail, bool is_replaced
) {
    SetAsideReason reason = reason_by_tail(id, tail);
    // This log is intact, so the cause tells the operator what to look for in it.
    if (partition != nullptr && partition->fault() == Partition::Fault::kOutdated) {
        reason.text += ": " + partition->damage()->detail();
        if (has_lost_election(partition->tail()))
            reason.kind = has_lost_election(tail) ? SetAsideKind::kLost : SetAsideKind::kDiverged;
    }
    if (reason.kind == SetAsideKind::kDamaged && is_replaced) {
        reason = {
            SetAsideKind::kDiverged,
            "a directory that was put in the place of " + id.to_string() +
                ", and that may have records that its leader lacks"
        };
    }
    if (partition != nullptr && partition->fault() == Partition::Fault::kContradicting) {
        reason = {
            SetAsideKind::kLost,
            "a log of " + id.to_string() +
                " whose committed records are intact but differ from its leader's; either may be "
                "wrong"
        };
    }
    if (partition != nullptr && partition->history().guards_start()) {
        reason = {
            SetAsideKind::kLost,
            "a log of " + id.to_string() +
                " with records that its leader may have deleted under a reverted retention"
        };
    }
    return reason;
}

}  // namespace

const Error* PartitionTable::fault(const TopicPartition& id) const {
    const PartitionPtr partition = find(id);
    if (partition == nullptr) return failure(id);
    const auto& offline = partition->log().offline_cause();
    const auto& cause = offline ? offline : partition->damage();
    return cause ? &*cause : nullptr;
}

std::vector<PartitionTable::Damaged> PartitionTable::damaged() const {
    std::vector<Damaged> all;
    if (image_ == nullptr || closed_) return all;
    for (const auto& [id, partition] : partitions_) {
        if (partition->closed()) continue;
        if (partition->replica_count() < 2 && !partition->log().is_offline_by_shortage()) continue;
        const auto& offline = partition->log().offline_cause();
        const auto& cause = offline ? offline : partition->damage();
        if (cause) all.push_back({id, partition->topic_id(), *cause});
    }
    for (const auto& [id, cause] : directory_.failed()) {
        const Image::TopicPtr topic = image_->topic(id.topic);
        const auto index = static_cast<std::size_t>(id.partition.value);
        if (topic == nullptr || index >= topic->partitions.size()) continue;
        const PartitionState& state = topic->partitions[index];
        const bool recoverable = state.replicas.size() > 1 || runtime::is_shortage(cause);
        if (recoverable && is_here(state) && !is_closed_for_repair(id))
            all.push_back({id, topic->id, cause});
    }
    return all;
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

// A leader first hands over to another in-sync replica, as it does on a full disk.
Task<Status> PartitionTable::unload(PartitionPtr partition) {
    const Error cause = *partition->log().offline_cause();
    if (partition->leads() && partition->leadership().has_successor()) {
        context_.note_full_disk(reserve_access_of(partition->id().topic));
        co_return fail(cause);
    }
    (void)withdraw(partition->id());
    failures_.insert_or_assign(partition->id(), cause);
    co_await directory_.unload(partition->id(), cause);
    co_return Status{};
}

Task<Status> PartitionTable::reopen(TopicPartition id) {
    const auto turn = co_await turns_.take();
    if (closed_) co_return fail(Error::stopped());
    if (const PartitionPtr partition = find(id);
        partition && partition->log().is_offline_by_shortage())
        SEALANE_CO_CHECK(co_await unload(partition));
    if (!directory_.failed().contains(id) || is_closed_for_repair(id))
        co_return fail(ErrorCode::kReplicaNotAvailable);
    co_return co_await open_failed(std::move(id));
}

Task<Status> PartitionTable::open_failed(TopicPartition id) {
    SEALANE_CO_TRY(Change change, change_here(id));
    const auto log = co_await directory_.reopen(id, settings_of(change));
    if (!log) co_return fail(log.error());
    in_repair_.erase(id);
    predecessors_.erase(id);
    log_lines_.info("log opened after all", {{"topic", id.topic}, {"partition", id.partition}});
    Status done = co_await apply(std::move(change));
    changed_.notify_all();
    co_return done;
}

Task<Status> PartitionTable::rebuild(TopicPartition id) {
    const auto turn = co_await turns_.take();
    if (closed_) co_return fail(Error::stopped());
    SEALANE_CO_TRY(Change change, change_here(id));
    const PartitionState& state = change.state;
    const bool is_counted_on = state.leader == node_ || has(state.isr, node_) ||
                               has(state.elr, node_) || has(state.last_known_elr, node_);
    if (is_counted_on || state.leader == kNoBroker) {
        co_return fail(
            ErrorCode::kReplicaNotAvailable, id.to_string() + ": no other replica has taken over"
        );
    }
    const PartitionPtr partition = withdraw(id);
    SetAsideReason reason =
        reason_for_rebuild(id, partition, state.tail_of(node_), directory_.is_replaced(id));
    const bool is_repairable =
        reason.kind == SetAsideKind::kDamaged &&
        (partition == nullptr || partition->fault() == Partition::Fault::kDamaged);
    ClosedLog old = co_await directory_.unload_for_repair(
        id, change.topic->id, Error(ErrorCode::kCorrupt, "being moved aside")
    );
    old.open_end = std::max({old.open_end, old.recovery_point, old.durable_end});
    // The checkpoints no longer know a log that was taken back.
    if (const auto known = predecessors_.extract(id); known && is_closed_for_repair(id))
        old = known.mapped();
    auto kept = co_await directory_.set_aside(id, std::move(reason));
    if (!kept) {
        if (partition != nullptr) not_removed_.push_back(partition);
        co_return fail(std::move(kept).error());
    }
    old.directory = *kept;
    if (is_repairable && !kept->empty()) predecessors_.emplace(id, std::move(old));
    in_repair_.erase(id);
    made_states_.erase(id);
    log_lines_.warning(
        kept->empty() ? "missing log replaced; the replica begins anew"
                      : "damaged log moved aside; the replica begins anew",
        {{"topic", id.topic}, {"partition", id.partition}, {"kept", *kept}}
    );
    Status done = co_await apply(std::move(change));
    changed_.notify_all();
    co_return done;
}

Task<Result<ClosedLog>> PartitionTable::close_for_repair(TopicPartition id) {
    const auto turn = co_await turns_.take();
    if (closed_) co_return fail(Error::stopped());
    SEALANE_CO_TRY(const Change change, change_here(id));
    if (change.state.leader != kNoBroker || !change.state.has_lost_log(node_))
        co_return fail(ErrorCode::kReplicaNotAvailable);
    const Error* known = fault(id);
    const Error cause(
        ErrorCode::kCorrupt, known != nullptr ? known->detail() : "its log is being checked"
    );
    const PartitionPtr partition = withdraw(id);
    failures_.insert_or_assign(id, cause);
    in_repair_.insert(id);
    co_return co_await directory_.unload_for_repair(id, change.topic->id, cause);
}

bool PartitionTable::has_longer_predecessor(const TopicPartition& id) const {
    const auto old = predecessors_.find(id);
    const PartitionPtr copy = find(id);
    return old != predecessors_.end() && copy != nullptr && copy->log_end() < old->second.open_end;
}

Task<Result<ClosedLog>> PartitionTable::take_back_predecessor(TopicPartition id) {
    const auto turn = co_await turns_.take();
    if (closed_) co_return fail(Error::stopped());
    SEALANE_CO_TRY(const Change change, change_here(id));
    if (change.state.leader != kNoBroker || !has_longer_predecessor(id))
        co_return fail(ErrorCode::kReplicaNotAvailable);
    ClosedLog& old = predecessors_.at(id);
    auto& files = world_.files();
    if (!co_await files.list(old.directory)) {
        predecessors_.erase(id);
        co_return fail(ErrorCode::kReplicaNotAvailable);
    }
    const std::string place = directory_.set_aside_store().path(id.to_string());
    const Error cause(ErrorCode::kCorrupt, "its log is being checked");
    const PartitionPtr copy = withdraw(id);
    failures_.insert_or_assign(id, cause);
    in_repair_.insert(id);
    const SetAsideReason reason{SetAsideKind::kDamaged, "an unfinished copy of " + id.to_string()};
    // If either step fails, the repair finds what is there.
    if (co_await directory_.set_aside(id, reason))
        (void)co_await files.rename(old.directory, place);
    co_await directory_.unload(id, cause);
    (void)co_await files.sync_directory(place.substr(0, place.rfind('/')));
    co_await directory_.set_aside_store().forget_removed();
    old.directory = place;
    co_return old;
}

Task<Status> PartitionTable::open_repaired(TopicPartition id) {
    const auto turn = co_await turns_.take();
    if (closed_ || !is_closed_for_repair(id)) co_return fail(Error::stopped());
    co_return co_await open_failed(std::move(id));
}

}  // namespace sealane::broker
