#include "broker/replication/partition_table.hpp"

#include "broker/log/repair/stored_batches.hpp"
#include "broker/log/segment/segment_name.hpp"
#include "broker/metadata/cleanup_pause.hpp"
#include "broker/metadata/dynamic_config.hpp"
#include "broker/replication/replica_condition_reasons.hpp"
#include "common/runtime/resources.hpp"

#include <algorithm>
#include <utility>

namespace sealane::broker {

using runtime::Task;

namespace {

// Roles are taken beside each other, because opening a log waits for the disk.
constexpr std::size_t kParallelChanges = 16;

bool holds(const std::vector<BrokerId>& brokers, BrokerId id) {
    return std::ranges::find(brokers, id) != brokers.end();
}

PartitionId partition_id(std::size_t index) {
    return PartitionId(static_cast<std::int32_t>(index));
}

// Recovery keeps the intact batches behind a torn write in files beside the log. They may have been
// acknowledged, with sealane.flush=os or if the write was in fact damaged later.
Task<Status> set_aside_cut_batches(
    runtime::FileSystem& files, SetAsideStore& store, TopicPartition partition
) {
    const std::string directory = store.path(partition.to_string());
    SEALANE_CO_TRY(const auto entries, co_await files.list(directory));
    const SetAsideReason reason = reason_for_torn_write(partition);
    for (const auto& entry : entries) {
        const auto name = parse_segment_file_name(entry.name);
        if (!name || !name->suffix.starts_with("log.damaged")) continue;
        const std::string path = directory + "/" + entry.name;
        const auto write = [&](SegmentWriter& writer) {
            return writer.append_file(name->base, path, 0, entry.size);
        };
        SEALANE_CO_CHECK(co_await store.save(partition, reason, write));
        SEALANE_CO_CHECK(co_await files.remove(path));
    }
    co_return Status{};
}

// Damage with which a log opens, but must not lead.
std::optional<Error> damage_found_at_opening(
    const LogDirectory& directory, const PartitionLog& log, LeaderEpoch last_issued
) {
    if (directory.is_replaced(log.topic_partition()))
        return Error(
            ErrorCode::kCorrupt, log.directory() + " is not the directory that this replica had"
        );
    // The other replicas would delete those segments too.
    if (log.lacks_first_segments()) {
        return Error(
            ErrorCode::kCorrupt,
            log.directory() + " has lost its segments below offset " +
                std::to_string(log.log_start_offset().value)
        );
    }
    // No checksum covers the epoch of a batch above the recovery point.
    const EpochCache& epochs = log.epochs();
    if (epochs.latest() <= last_issued || epochs.entries().back().start < log.trusted_end())
        return std::nullopt;
    return Error(
        ErrorCode::kCorrupt,
        log.directory() + " has a batch of leader epoch " + std::to_string(epochs.latest().value) +
            ", which the controller has not issued"
    );
}

// Unlike the damage, the note outlasts the addition of replicas, which copy the short log.
Task<Status> note_loss_once(SetAsideStore& store, TopicPartition partition, std::string loss) {
    const auto is_same = [&loss](const SetAsideStore::Entry& entry) {
        return entry.reason.text.ends_with(loss);
    };
    if (std::ranges::any_of(store.entries(), is_same)) co_return Status{};
    co_return co_await store.note_loss(std::move(partition), loss);
}

bool is_after_forced_election(const PartitionState& state, BrokerId self) {
    return std::ranges::any_of(state.tails, [&](const auto& entry) {
        return is_overruled(entry.second) && (entry.first == self || state.leader == self);
    });
}

// A log that was set aside because its leader had the records may now be their only copy.
Task<Status> note_logs_left_out(SetAsideStore& store, TopicPartition partition) {
    std::string paths;
    for (const SetAsideStore::Entry& entry : store.entries()) {
        if (!is_known_loss(entry.reason) &&
            entry.name.substr(0, entry.name.rfind('.')) == partition.to_string())
            paths += (paths.empty() ? "" : ", ") + store.path(entry.name);
    }
    if (paths.empty()) co_return Status{};
    co_return co_await note_loss_once(
        store, partition, "an unclean election may have given up records that are in " + paths
    );
}

Task<Status> note_missing_replica(
    runtime::FileSystem& files, SetAsideStore& store, TopicPartition partition
) {
    const std::string name = partition.to_string();
    const auto segments = co_await list_segments(files, store.path(name));
    const std::string loss =
        segments && !segments->empty()
            ? "the only replica of " + name + " had no partition.metadata, so it may lack records"
            : "all records of " + name +
                  " are lost, because the directory of its only replica was missing";
    co_return co_await store.note_loss(partition, loss);
}

}  // namespace

PartitionTable::PartitionTable(
    runtime::World& world,
    LogStore& store,
    BrokerId node,
    TopicConfig defaults,
    const ReplicationConfig& replication
)
    : world_(world),
      log_lines_(world.log("broker.replication")),
      directory_(store.directory()),
      node_(node),
      file_defaults_(defaults),
      defaults_(defaults),
      context_(world, node, replication.lag_max, directory_),
      turns_(world.waits()),
      changed_(world.waits()),
      store_(store) {
    attach(directory_);
}

PartitionTable::~PartitionTable() {
    for (LogDirectory* directory : store_.all()) directory->set_high_watermarks({});
}

// Of one replica the log itself tells it.
LogDirectory::HighWatermarks PartitionTable::high_watermarks(const LogDirectory& directory) const {
    LogDirectory::HighWatermarks all;
    for (const auto& [id, partition] : partitions_) {
        if (partition->replica_count() > 1 && &partition->directory() == &directory)
            all.emplace_hint(all.end(), id, partition->committed());
    }
    const auto drop_if_alone = [&](const TopicPartition& id) {
        const PartitionState* state = image_ == nullptr ? nullptr : image_->partition(id);
        if (state != nullptr && state->replicas.size() == 1 && directory.high_watermark(id))
            all.emplace(id, kNoOffset);
    };
    for (const auto& [id, partition] : partitions_)
        if (partition->replica_count() == 1) drop_if_alone(id);
    for (const auto& [id, cause] : failures()) drop_if_alone(id);
    return all;
}

LogSettings PartitionTable::settings_for(LogDirectory& directory, const TopicPartition& partition) {
    auto states = std::make_unique<PartitionStates>();
    for (const StateFactory& make : factories_) {
        for (auto& state : make(partition)) states->others.push_back(std::move(state));
    }
    LogSettings settings;
    settings.config = log_config(defaults_);
    // The topic's settings are not known yet. open() syncs the log if they ask for that.
    settings.config.flush = FlushMode::kOs;
    settings.states = states->all();
    made_states_.insert_or_assign({partition, &directory}, std::move(states));
    return settings;
}

Task<Status> PartitionTable::follow(
    std::shared_ptr<const Image> before, std::shared_ptr<const Image> after, LogsToKeep keep
) {
    const auto turn = co_await turns_.take();
    if (closed_) co_return Status{};
    tier_hooks_.on_image(image_.get(), *after);
    image_ = after;
    follow_standby_policies();
    co_await remove(gone(before.get(), *after), std::move(keep));
    const TopicConfig defaults = topic_defaults(file_defaults_, *after);
    const bool same_defaults = std::exchange(defaults_, defaults) == defaults;
    std::vector<Change> changes;
    const std::set<std::string, std::less<>> again = std::exchange(unfinished_, {});
    for (const auto& [name, topic] : after->topics()) {
        const Image::TopicPtr old = before == nullptr ? nullptr : before->topic(name);
        const bool finished = same_defaults && !again.contains(name);
        if (old == topic && finished) continue;
        add_changes(topic, finished ? old.get() : nullptr, changes);
    }
    Status first = co_await apply_all(std::move(changes));
    history_ = History::kContinued;
    has_followed_ = true;
    changed_.notify_all();
    // A damaged replica may now be one that nobody counts on.
    context_.facts_changed.notify_all();
    co_return first;
}

// Before any role changes, so that no leader of this image acts on an older policy.
void PartitionTable::follow_standby_policies() {
    const bool had_any = policy_of_ != nullptr;
    policy_of_ = policies_(*image_);
    if (!had_any && policy_of_ == nullptr) return;
    Image::TopicPtr topic;
    StandbyPolicy policy;
    for (const auto& [id, partition] : partitions_) {
        if (topic == nullptr || topic->id != partition->topic_id()) {
            topic = image_->topic(partition->topic_id());
            // The waiters of a deleted topic fail when its partitions are closed.
            if (topic == nullptr) continue;
            policy = policy_of_ ? policy_of_(*topic) : StandbyPolicy{};
        }
        partition->set_standby_policy(policy);
    }
}

PartitionTable::Change PartitionTable::change_of(const Image::TopicPtr& topic, std::size_t index)
    const {
    Change change;
    change.id = TopicPartition{topic->name, partition_id(index)};
    change.topic = topic;
    change.state = topic->partitions[index];
    change.config = effective_config(defaults_, topic->configs);
    change.epochs = epochs_of(image_, topic->name);
    return change;
}

void PartitionTable::add_changes(
    const Image::TopicPtr& topic, const TopicState* old, std::vector<Change>& changes
) const {
    const bool same = old != nullptr && old->id == topic->id && old->configs == topic->configs;
    std::optional<Change> model;
    for (std::size_t i = 0; i < topic->partitions.size(); ++i) {
        const PartitionState& state = topic->partitions[i];
        if (!is_here(state)) continue;
        if (same && i < old->partitions.size() && old->partitions[i] == state) continue;
        // The configuration is read once for the whole topic.
        if (!model) model = change_of(topic, i);
        Change& change = changes.emplace_back(*model);
        change.id.partition = partition_id(i);
        change.state = state;
    }
}

bool PartitionTable::is_here(const PartitionState& state) const {
    return holds(state.replicas, node_);
}

Task<Status> PartitionTable::apply_all(std::vector<Change> changes) {
    std::ranges::reverse(changes);  // taken from the back
    Status first{};
    runtime::TaskGroup workers(world_);
    for (std::size_t i = 1; i < std::min(kParallelChanges, changes.size()); ++i) {
        workers.spawn([this, &changes, &first] { return apply_some(changes, first); });
    }
    co_await apply_some(changes, first);
    co_await workers.join();
    co_return first;
}

Task<void> PartitionTable::apply_some(std::vector<Change>& left, Status& first) {
    while (!left.empty()) {
        Change next = std::move(left.back());
        left.pop_back();
        Status done = co_await apply(std::move(next));
        if (!done && first) first = std::move(done);
    }
}

Task<Status> PartitionTable::apply(Change change) {
    Replica& entry = replicas_[change.id];
    if (entry.repair() != nullptr) co_return Status{};
    if (entry.directory == nullptr) co_await locate(change);
    if (entry.is_offline()) co_return Status{};
    Status done{};
    if (entry.partition() == nullptr) {
        done = co_await open(change);
        if (!done) entry.log = Replica::Failed{done.error()};
    }
    if (done) done = co_await take_role(find(change.id), change);
    // Closed meanwhile: roles end with the node, whatever the others made of it.
    if (done || closed_) co_return Status{};
    if (runtime::is_shortage(done.error())) {
        unfinished_.insert(change.id.topic);
        context_.note_full_disk(*entry.directory, reserve_access_of(change.id.topic));
    }
    log_lines_.error(
        "replica not in its role",
        {{"topic", change.id.topic}, {"partition", change.id.partition}, {"error", done.error()}}
    );
    context_.facts_changed.notify_all();
    co_return done;
}

Task<Result<PartitionLog*>> PartitionTable::log_for(const Change& change) {
    LogDirectory& directory = directory_of(change.id);
    PartitionLog* log = directory.find(change.id);
    if (log != nullptr && log->topic_id() == change.topic->id) co_return log;
    if (log != nullptr)
        co_await directory.unload(change.id, Error(ErrorCode::kInconsistentTopicId));
    const auto failed = directory.failed().find(change.id);
    bool is_there = failed != directory.failed().end();
    // No other replica could restore it, and removing a damaged log is how operators go on.
    if (directory.is_missing(change.id) && change.state.replicas.size() == 1) {
        log_lines_.error(
            "the only replica of a partition is gone; it begins anew",
            {{"partition", change.id.to_string()}, {"cause", failed->second}}
        );
        SEALANE_CO_CHECK(
            co_await note_missing_replica(world_.files(), directory.set_aside_store(), change.id)
        );
        is_there = false;
    }
    // Room may have been made since. Reopening another topic's log fails with the full reason.
    if (is_there && log == nullptr && !runtime::is_shortage(failed->second))
        co_return fail(failed->second);
    if (is_there) co_return co_await directory.reopen(change.id, settings_of(change));
    co_return co_await directory.create(change.id, change.topic->id, settings_of(change));
}

LogSettings PartitionTable::settings_of(const Change& change) {
    LogSettings settings = settings_for(directory_of(change.id), change.id);
    settings.config = log_config(change.config);
    settings.topic_id = change.topic->id;
    return settings;
}

Task<Status> PartitionTable::open(const Change& change) {
    LogDirectory& directory = directory_of(change.id);
    SEALANE_CO_TRY(PartitionLog* const log, co_await log_for(change));
    // A failure takes the log offline, which ReplicaKeeper acts on.
    if (change.config.flush == FlushMode::kSynced && log->durable_offset() < log->end_offset())
        (void)co_await log->sync();
    // If this fails, for example on a full disk, the files stay beside the log.
    if (log->figures().cut_bytes > 0)
        (void)co_await set_aside_cut_batches(
            context_.world.files(), directory.set_aside_store(), change.id
        );
    // If this fails, health still reports the damage.
    if (change.state.replicas.size() == 1 && log->lacks_first_segments())
        (void)co_await note_loss_once(
            directory.set_aside_store(),
            change.id,
            "the only replica of " + change.id.to_string() + " had no segments below offset " +
                std::to_string(log->log_start_offset().value)
        );
    auto states = made_states_.extract({change.id, &directory});
    SEALANE_ASSERT(!states.empty());
    // One replica has only itself to ask. Of several, nobody knows more than was kept.
    const bool is_replicated = change.state.replicas.size() > 1;
    const bool is_suspect = is_replicated && history_ >= History::kReplaced;
    if (is_suspect) log->distrust();
    const Offset committed =
        is_replicated ? directory.high_watermark(change.id).value_or(log->log_start_offset())
                      : log->durable_offset();
    const Offset high_watermark =
        is_replicated ? std::min(committed, log->trusted_end()) : committed;
    auto partition = std::make_shared<Partition>(
        context_, directory, *log, std::move(states.mapped()), high_watermark
    );
    partition->remember_committed(committed);
    if (is_suspect) partition->history().suspect_epochs();
    const auto assigned = change.state.directory_of(node_);
    if (is_replicated && log->end_offset() > log->log_start_offset() && assigned &&
        store_.with_id(*assigned) == nullptr)
        partition->history().note_returned_disk();
    if (is_suspect && history_ == History::kLost)
        partition->history().guard_start(partition->extent());
    if (is_replicated) {
        const bool knows_epochs = change.epochs == LogEpochs::kOwn &&
                                  history_ == History::kContinued && failure(change.id) == nullptr;
        const auto damage = damage_found_at_opening(
            directory, *log, knows_epochs ? change.state.leader_epoch : LeaderEpoch(INT32_MAX)
        );
        if (damage) partition->note_damage(*damage);
    } else {
        directory.accept_replacement(change.id);
        if (const auto damage = damage_found_at_opening(directory, *log, LeaderEpoch(INT32_MAX)))
            partition->note_damage(*damage);
    }
    if (policy_of_) partition->set_standby_policy(policy_of_(*change.topic));
    insert(change.id, std::move(partition));
    co_return Status{};
}

Task<Status> PartitionTable::take_role(PartitionPtr partition, const Change& change) {
    if (partition->config() != change.config || partition->role() == ReplicaRole::kNone) {
        partition->configure(change.config);
    }
    const bool is_loss_possible =
        !partition->history().was_in_sync() && is_after_forced_election(change.state, node_);
    Replica& entry = replicas_.at(change.id);
    if (holds(change.state.isr, node_)) entry.predecessor.reset();
    // A repair ends when the controller has removed the mark.
    if (!change.state.has_lost_log(node_)) entry.log = Replica::Open{partition};
    partition->review_history(change.state, is_cleanup_paused(*image_));
    tier_hooks_.on_replica(partition);
    const bool lacks_tiered_records =
        !partition->leads() && partition->tier() != nullptr && partition->tier()->is_ahead_of_log();
    Status done{};
    if (change.state.leader == node_ && lacks_tiered_records) {
        partition->await_tier(change.state.leader_epoch);
    } else if (change.state.leader == node_) {
        done = co_await partition->lead(change.state, change.epochs);
    } else {
        done = co_await partition->follow(change.state);
    }
    if (is_loss_possible)
        (void)co_await note_logs_left_out(partition->directory().set_aside_store(), change.id);
    co_return done;
}

std::vector<TopicPartition> PartitionTable::gone(const Image* before, const Image& after) const {
    // Of a log that is not open, only the name is known.
    const auto stays = [&](const TopicPartition& id, std::optional<Uuid> topic_id) {
        if (id.topic == kMetadataTopic) return true;
        const Image::TopicPtr topic = after.topic(id.topic);
        const auto index = static_cast<std::size_t>(id.partition.value);
        return topic != nullptr && topic->id == topic_id.value_or(topic->id) &&
               index < topic->partitions.size() && is_here(topic->partitions[index]);
    };
    std::vector<TopicPartition> all;
    if (before == nullptr) {
        for (const LogDirectory* directory : store_.online()) {
            for (const auto& [id, log] : directory->logs()) {
                // A misplaced directory does not make room for an empty replica: open() refuses it.
                const bool is_misplaced =
                    directory->is_replaced(id) || after.topic(log->topic_id()) != nullptr;
                if (!stays(id, is_misplaced ? std::nullopt : std::optional(log->topic_id())))
                    all.push_back(id);
            }
            for (const auto& [id, cause] : directory->failed()) {
                if (!stays(id, std::nullopt)) all.push_back(id);
            }
        }
        return all;
    }
    for (const auto& [name, topic] : before->topics()) {
        if (after.topic(name) == topic) continue;
        for (std::size_t i = 0; i < topic->partitions.size(); ++i) {
            const TopicPartition id{name, partition_id(i)};
            if (!is_here(topic->partitions[i]) || stays(id, topic->id)) continue;
            all.push_back(id);
        }
    }
    return all;
}

Task<void> PartitionTable::remove(std::vector<TopicPartition> gone, LogsToKeep keep) {
    std::map<TopicPartition, PartitionPtr> closed;  // their states live until their logs have gone
    std::map<TopicPartition, LogDirectory*> homes;
    for (const TopicPartition& id : gone) {
        destinations_.erase(id);
        // The log of an offline replica is dealt with when its disk returns.
        const Replica* entry = replica(id);
        if (entry == nullptr || !std::holds_alternative<Replica::Offline>(entry->log)) {
            homes[id] = &directory_of(id);
            closed[id] = withdraw(id);
        }
        replicas_.erase(id);
    }
    std::map<TopicPartition, Error> left;
    for (LogDirectory* directory : store_.all()) {
        std::vector<TopicPartition> here = gone;
        std::erase_if(here, [&](const auto& id) {
            return keep.contains(id) || !homes.contains(id) || homes.at(id) != directory;
        });
        left.merge(co_await directory->remove_all(std::move(here)));
    }
    for (const auto& [id, partition] : closed) {
        Result<std::string> kept;
        if (keep.contains(id)) kept = co_await homes.at(id)->set_aside(id, keep.at(id));
        if (!kept) left.emplace(id, kept.error());
        if (const auto failed = left.find(id); failed != left.end()) {
            log_lines_.error(
                "partition not removed",
                {{"topic", id.topic}, {"partition", id.partition}, {"error", failed->second}}
            );
            if (partition != nullptr) not_removed_.push_back(partition);
            continue;
        }
        made_states_.erase({id, homes.at(id)});
        if (!kept->empty()) continue;
        log_lines_.info("partition removed", {{"topic", id.topic}, {"partition", id.partition}});
    }
}

Task<Status> PartitionTable::finish() {
    const auto turn = co_await turns_.take();
    std::vector<Change> changes;
    if (image_ == nullptr || closed_) co_return Status{};
    for (const std::string& name : std::exchange(unfinished_, {})) {
        if (const auto topic = image_->topic(name)) add_changes(topic, nullptr, changes);
    }
    Status done = co_await apply_all(std::move(changes));
    changed_.notify_all();
    context_.facts_changed.notify_all();
    co_return done;
}

void PartitionTable::close() {
    closed_ = true;
    for (const auto& [id, partition] : partitions_) partition->close();
}

PartitionPtr PartitionTable::withdraw(const TopicPartition& id) {
    PartitionPtr partition = find(id);
    if (partition == nullptr) return nullptr;
    partition->close();
    erase(id);
    return partition;
}

Task<void> PartitionTable::wait_until_followed() {
    const auto turn = co_await turns_.take();
}

std::vector<TopicPartition> PartitionTable::leaderless() const {
    std::vector<TopicPartition> all;
    if (image_ == nullptr || closed_) return all;
    for (const auto& [name, topic] : image_->topics()) {
        for (std::size_t i = 0; i < topic->partitions.size(); ++i) {
            const PartitionState& state = topic->partitions[i];
            if (state.leader == kNoBroker && state.replicas.size() > 1 && is_here(state))
                all.push_back({name, partition_id(i)});
        }
    }
    return all;
}

bool PartitionTable::may_drop_tail(
    const std::shared_ptr<const Image>& image, const TopicPartition& id, BrokerId replica
) const {
    const PartitionState* state = image->partition(id);
    if (state == nullptr) return false;
    const ReplicaTail tail = state->tail_of(replica);
    return tail == ReplicaTail::kSalvaged ||
           (tail == ReplicaTail::kUncommitted && truncated_by_link_(image, id.topic));
}

PartitionPtr PartitionTable::find(const TopicPartition& partition) const {
    return find(partition.topic, partition.partition);
}

PartitionPtr PartitionTable::find(std::string_view topic, PartitionId partition) const {
    const auto found = by_name_.find(topic);
    const auto index = static_cast<std::size_t>(partition.value);
    return found == by_name_.end() || index >= found->second.size() ? nullptr
                                                                    : found->second[index];
}

void PartitionTable::insert(const TopicPartition& id, PartitionPtr partition) {
    SEALANE_ASSERT(id.partition.value >= 0 && partition != nullptr);
    std::vector<PartitionPtr>& replicas = by_name_[id.topic];
    const auto index = static_cast<std::size_t>(id.partition.value);
    if (index >= replicas.size()) replicas.resize(index + 1);
    replicas[index] = partition;
    replicas_.at(id).log = Replica::Open{partition};
    partitions_.insert_or_assign(id, std::move(partition));
}

void PartitionTable::erase(const TopicPartition& id) {
    if (find(id) == nullptr) return;
    const auto topic = by_name_.find(id.topic);
    std::vector<PartitionPtr>& replicas = topic->second;
    replicas[static_cast<std::size_t>(id.partition.value)] = nullptr;
    while (!replicas.empty() && replicas.back() == nullptr) replicas.pop_back();
    if (replicas.empty()) by_name_.erase(topic);
    replicas_.at(id).log = Replica::Opening{};
    partitions_.erase(id);
}

const Replica* PartitionTable::replica(const TopicPartition& id) const {
    const auto found = replicas_.find(id);
    return found == replicas_.end() ? nullptr : &found->second;
}

const Error* PartitionTable::failure(const TopicPartition& partition) const {
    const Replica* entry = replica(partition);
    return entry == nullptr ? nullptr : entry->failure();
}

std::vector<std::pair<TopicPartition, Error>> PartitionTable::failures() const {
    std::vector<std::pair<TopicPartition, Error>> all;
    if (partitions_.size() == replicas_.size()) return all;
    for (const auto& [id, entry] : replicas_) {
        if (const Error* cause = entry.failure()) all.emplace_back(id, *cause);
    }
    return all;
}

bool PartitionTable::is_closed_for_repair(const TopicPartition& id) const {
    const Replica* entry = replica(id);
    return entry != nullptr && entry->repair() != nullptr;
}

}  // namespace sealane::broker
