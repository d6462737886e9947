// Which data directory has a replica: placement, offline disks, and the end of a move.

#include "broker/log/directory/disk_space.hpp"
#include "broker/log/directory/log_copy.hpp"
#include "broker/replication/partition_table.hpp"

#include <algorithm>
#include <tuple>

namespace sealane::broker {

using runtime::Task;

namespace {

Error offline_error(const LogDirectory& directory) {
    return Error(
        ErrorCode::kKafkaStorageError, "the data directory " + directory.path() + " is offline"
    );
}

// The greater of two copies counts. The controller may not have heard of the latest move, so the
// contents come first. Exact copies are those of a move, whose target is not assigned yet.
// Otherwise the assigned one was rebuilt, and the other is on a disk that was given up.
auto rank_of_copy(
    LogDirectory& directory,
    const TopicPartition& id,
    const Image& image,
    BrokerId node,
    bool is_move
) {
    const PartitionState* state = image.partition(id);
    const bool is_assigned =
        state != nullptr && state->directory_of(node) == directory.directory_id();
    const PartitionLog* log = directory.find(id);
    if (log == nullptr || log->offline_cause()) {
        const bool may_be_newest = is_assigned && !directory.is_missing(id);
        return std::tuple(
            may_be_newest, LeaderEpoch(may_be_newest ? INT32_MAX : -1), kNoOffset, false
        );
    }
    const bool is_current = state != nullptr && image.topic(id.topic)->id == log->topic_id();
    return std::tuple(
        is_current, log->epochs().latest(), log->end_offset(), is_assigned != is_move
    );
}

bool is_exact_copy(const PartitionLog* one, const PartitionLog* other) {
    return one != nullptr && other != nullptr && one->topic_id() == other->topic_id() &&
           one->created() == other->created() && one->end_offset() == other->end_offset() &&
           one->size_bytes() == other->size_bytes();
}

}  // namespace

void PartitionTable::attach(LogDirectory& directory) {
    directory.set_high_watermarks([this, &directory] { return high_watermarks(directory); });
}

LogDirectory& PartitionTable::directory_of(const TopicPartition& id) const {
    if (!store_.has_several()) return directory_;
    const Replica* entry = replica(id);
    if (entry != nullptr && entry->directory != nullptr) return *entry->directory;
    LogDirectory* const holder = store_.holder_of(id);
    return holder == nullptr ? directory_ : *holder;
}

// Spreads each topic over the disks. Then it prefers free space, shared among a disk's replicas,
// because those that were just placed have not used theirs yet.
LogDirectory* PartitionTable::choose_directory(const TopicPartition& id) const {
    std::vector<LogDirectory*> usable = store_.online();
    std::erase_if(usable, [this](const auto* one) {
        return !one->config().takes_replicas || store_.is_lost(*one);
    });
    if (usable.empty()) return nullptr;
    std::map<const LogDirectory*, int> siblings;
    for (auto at = replicas_.lower_bound({id.topic, PartitionId(0)});
         at != replicas_.end() && at->first.topic == id.topic;
         ++at)
        ++siblings[at->second.directory];
    const auto wanted = destinations_.find(id);
    return std::ranges::max(usable, {}, [&](LogDirectory* one) {
        const DiskBudget& budget = one->disk().budget();
        return std::tuple(
            wanted != destinations_.end() && wanted->second == one,
            !one->fullness().is_full,
            !is_cordoned_(*one),
            !budget.is_filling(),
            -siblings[one],
            budget.available_bytes() / (one->log_count() + 1)
        );
    });
}

Task<void> PartitionTable::locate(const Change& change) {
    Replica& entry = replicas_.at(change.id);
    const auto assigned = change.state.directory_of(node_);
    // A log on another disk may be left from a move that failed.
    for (LogDirectory* one : store_.all()) {
        if (!one->offline_cause() || store_.is_lost(*one) || assigned != one->directory_id())
            continue;
        entry.directory = one;
        entry.log = Replica::Offline{offline_error(*one)};
        co_return;
    }
    entry.directory = store_.has_several() ? store_.holder_of(change.id) : &directory_;
    if (entry.directory != nullptr) {
        entry.log = Replica::Opening{};
        co_return;
    }
    const auto* const offline = std::get_if<Replica::Offline>(&entry.log);
    const bool was_offline = offline != nullptr;
    const bool may_be_awaited = was_offline ? !offline->is_given_up : !has_followed_;
    if (const LogDirectory* awaited = store_.awaited(); awaited != nullptr && may_be_awaited) {
        entry.log = Replica::Offline{offline_error(*awaited)};
        co_return;
    }
    // An empty log must not take the place of one that an election would rely on.
    const auto standing = ReplicaStanding::of(change.state, node_);
    const bool had_log = standing.is_marked_lost || was_offline || (assigned && !has_followed_);
    if (had_log && standing.is_counted_on && !standing.is_sole) {
        entry.log = Replica::Offline{
            Error(
                ErrorCode::kKafkaStorageError,
                "its log is lost, and no other replica has taken over"
            ),
            true
        };
        co_return;
    }
    entry.directory = choose_directory(change.id);
    destinations_.erase(change.id);
    if (entry.directory == nullptr) {
        entry.log = Replica::Offline{
            Error(ErrorCode::kKafkaStorageError, "no data directory is online"), true
        };
        co_return;
    }
    entry.log = Replica::Opening{};
    if (!had_log || !standing.is_sole) co_return;
    const std::string loss =
        "all records of " + change.id.to_string() + " are lost with the disk of its only replica";
    log_lines_.error("a partition begins anew", {{"cause", loss}});
    (void)co_await entry.directory->set_aside_store().note_loss(change.id, loss);
}

// If the removal fails, the directory retries it, and drop_duplicates() covers a crash.
Task<void> PartitionTable::discard(LogDirectory& directory, TopicPartition id) {
    (void)co_await directory.remove_all({id});
    made_states_.erase({id, &directory});
}

Task<void> PartitionTable::drop_duplicates(std::shared_ptr<const Image> image) {
    if (!store_.has_several()) co_return;
    const auto turn = co_await turns_.take();
    std::map<TopicPartition, std::vector<LogDirectory*>> copies;
    for (LogDirectory* directory : store_.online()) {
        for (const auto& [id, log] : directory->logs()) copies[id].push_back(directory);
        for (const auto& [id, cause] : directory->failed()) copies[id].push_back(directory);
    }
    for (const auto& [id, holders] : copies) {
        if (holders.size() < 2 || id.topic == kMetadataTopic) continue;
        const bool is_move = is_exact_copy(holders.front()->find(id), holders.back()->find(id));
        LogDirectory* const best = std::ranges::max(holders, {}, [&](LogDirectory* one) {
            return rank_of_copy(*one, id, *image, node_, is_move);
        });
        const PartitionState* state = image->partition(id);
        if (state != nullptr && is_here(*state)) replicas_[id].directory = best;
        for (LogDirectory* other : holders) {
            if (other == best) continue;
            if (is_exact_copy(other->find(id), best->find(id))) {
                co_await discard(*other, id);
                continue;
            }
            const auto kept = co_await other->set_aside(
                id,
                {SetAsideKind::kDiverged,
                 "a second log of " + id.to_string() + ", whose replica is in " + best->path()}
            );
            if (!kept) log_lines_.error("second log not set aside", {{"error", kept.error()}});
        }
    }
}

Task<void> PartitionTable::close_offline(LogDirectory& directory) {
    const auto turn = co_await turns_.take();
    std::vector<PartitionPtr> closed;  // their states live until their logs have gone
    for (auto& [id, entry] : replicas_) {
        if (entry.directory != &directory) continue;
        closed.push_back(withdraw(id));
        entry.log = Replica::Offline{offline_error(directory)};
        entry.predecessor.reset();
        entry.is_loss_reported = false;
    }
    changed_.notify_all();
    (void)co_await directory.close();
}

Task<void> PartitionTable::bring_online(LogDirectory& directory) {
    {
        const auto turn = co_await turns_.take();
        // A replica that was deleted or reassigned meanwhile has lost its entry, or has a new one.
        std::vector<TopicPartition> strays;
        for (const auto& [id, log] : directory.logs()) strays.push_back(id);
        for (const auto& [id, cause] : directory.failed()) strays.push_back(id);
        std::erase_if(strays, [&](const auto& id) {
            return replica(id) != nullptr && replica(id)->directory == &directory;
        });
        for (const TopicPartition& id : strays) {
            const auto kept = co_await directory.set_aside(
                id,
                {SetAsideKind::kDamaged,
                 "a log of " + id.to_string() + " that left its disk while that was offline"}
            );
            if (!kept) log_lines_.error("log not set aside", {{"error", kept.error()}});
        }
        directory.bring_online();
        for (auto& [id, entry] : replicas_) {
            if (entry.is_offline()) unfinished_.insert(id.topic);
            if (entry.directory == &directory) entry.log = Replica::Opening{};
        }
    }
    (void)co_await finish();
}

Task<void> PartitionTable::give_up(const LogDirectory& directory) {
    {
        const auto turn = co_await turns_.take();
        for (auto& [id, entry] : replicas_) {
            auto* const offline = std::get_if<Replica::Offline>(&entry.log);
            if (offline == nullptr) continue;
            unfinished_.insert(id.topic);
            if (entry.directory != &directory) continue;
            entry.directory = nullptr;
            offline->is_given_up = true;
        }
    }
    (void)co_await finish();
}

bool PartitionTable::is_settled(const Partition& partition) const {
    if (partition.closed() || facts(partition.id()).condition != ReplicaCondition::kServing)
        return false;
    const PartitionState& state = *image_->partition(partition.id());
    return state.directory_of(node_) == partition.directory().directory_id() &&
           state.leader != kNoBroker && !partition.history().has_suspect_epochs() &&
           !partition.history().awaits_comparison();
}

// The copy takes no write before the original is gone, so a crash leaves one log or two equal ones.
Task<Status> PartitionTable::switch_directory(
    PartitionPtr partition, LogDirectory& to, LogCopy& copy
) {
    const auto turn = co_await turns_.take();
    if (!is_settled(*partition) || (partition->leads() && partition->leadership().has_successor()))
        co_return fail(ErrorCode::kReplicaNotAvailable);
    const TopicPartition id = partition->id();
    SEALANE_CO_TRY(const Change change, change_here(id));
    LogDirectory& from = partition->directory();
    std::optional<Offset> committed;
    if (partition->replica_count() > 1) committed = partition->committed();
    (void)withdraw(id);
    Replica& entry = replicas_.at(id);
    const auto move = [&]() -> Task<Status> {
        SEALANE_CO_TRY(const Offset end, co_await from.unload_for_move(id));
        SEALANE_CO_CHECK(co_await copy.finish());
        entry.directory = &to;
        SEALANE_CO_CHECK(co_await to.adopt(id, settings_of(change), end, committed));
        co_return Status{};
    };
    Status moved = co_await move();
    entry.directory = moved ? &to : &from;
    co_await discard(moved ? from : to, id);
    // A replica that does not open is ReplicaKeeper's concern.
    (void)co_await resume(change);
    co_return moved;
}

}  // namespace sealane::broker
