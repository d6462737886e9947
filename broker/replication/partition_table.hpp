#pragma once
// PartitionTable: the replicas on this node. Follows the metadata image: opens logs of new
// replicas, gives each its role (leader, follower), applies topic configs, removes what was deleted
// or moved away. ReplicaKeeper acts on the facts() of replicas whose logs are damaged.

#include "broker/log/directory/log_store.hpp"
#include "broker/metadata/image.hpp"
#include "broker/metadata/topic_decisions.hpp"
#include "broker/replication/replica.hpp"
#include "broker/replication/replication_config.hpp"
#include "common/runtime/turn_lock.hpp"

#include <functional>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <unordered_map>

namespace sealane::broker {

class LogCopy;
using LogsToKeep = std::map<TopicPartition, SetAsideReason>;

class PartitionTable {
 public:
    // Other owners' states for a new partition (mirrored origins).
    using StateFactory =
        std::function<std::vector<std::unique_ptr<LogState>>(const TopicPartition&)>;
    PartitionTable(
        runtime::World& world,
        LogStore& store,
        BrokerId node,
        TopicConfig defaults,
        const ReplicationConfig& replication = {}
    );
    ~PartitionTable();
    PartitionTable(const PartitionTable&) = delete;
    PartitionTable& operator=(const PartitionTable&) = delete;

    // Whether a topic's log carries the leader epochs of a source cluster (a replica link fills
    // it): leading it begins no epoch of its own, or the epochs would no longer be the source's.
    using EpochsFromElsewhere =
        std::function<bool(const std::shared_ptr<const Image>&, std::string_view topic)>;
    void set_epochs_from_elsewhere(EpochsFromElsewhere rule) { elsewhere_ = std::move(rule); }
    // Whether a link may truncate the topic's logs below their high watermark, as a rejoin does.
    void set_truncated_by_link(EpochsFromElsewhere rule) { truncated_by_link_ = std::move(rule); }
    // Whether a link has given up the committed records that this replica has and its leader lacks.
    [[nodiscard]] bool may_drop_tail(
        const std::shared_ptr<const Image>& image, const TopicPartition& id, BrokerId replica
    ) const;

    // How the standby of a synchronous pair counts for each topic of an image. A null PolicyOf
    // means that it counts for none.
    using PolicyOf = std::function<StandbyPolicy(const TopicState&)>;
    void set_standby_policies(std::function<PolicyOf(const Image&)> rule) {
        policies_ = std::move(rule);
    }

    // How broker/tier learns of an image before any replica acts on it, and of each replica before
    // it takes a role.
    struct TierHooks {
        std::function<void(const Image* before, const Image& after)> on_image = [](auto&&...) {};
        std::function<void(const PartitionPtr&)> on_replica = [](auto&&) {};
    };
    void set_tier_hooks(TierHooks hooks) { tier_hooks_ = std::move(hooks); }
    // For a replica that has caught up with the tier, and may lead now.
    [[nodiscard]] runtime::Task<void> take_role_again(PartitionPtr partition);

    void add_state_factory(StateFactory factory) { factories_.push_back(std::move(factory)); }
    // For LogDirectory::open: states and settings of a log found on disk.
    [[nodiscard]] LogSettings settings_for(
        LogDirectory& directory, const TopicPartition& partition
    );

    // Makes the table, which fits `before`, fit `after`; looks only at topics that differ and at
    // those for which the disk had no space the last time. With no `before`: at everything on disk.
    // Errors: the first log that could not be made; the others are there. Not reentrant:
    // MetadataStore calls it in order. A replica that goes is deleted, or set aside if it is in
    // `keep`.
    [[nodiscard]] runtime::Task<Status> follow(
        std::shared_ptr<const Image> before,
        std::shared_ptr<const Image> after,
        LogsToKeep keep = {}
    );
    // The replicas that follow() would remove: their topics are deleted, or they have moved.
    [[nodiscard]] std::vector<TopicPartition> gone(const Image* before, const Image& after) const;
    // How the metadata that the next follow() gets relates to what this broker knew before.
    enum class History : std::uint8_t {
        kContinued,
        kRecovered,  // a recovered quorum may lack topics, and has skipped the old leader epochs
        kReplaced,   // this broker has lost its own metadata, and cannot tell
        kLost,       // it may lack topics, reuse leader epochs and have a shorter retention
    };
    void set_history(History history) { history_ = std::max(history_, history); }
    [[nodiscard]] History history() const { return history_; }
    [[nodiscard]] LogEpochs epochs_of(
        const std::shared_ptr<const Image>& image, const std::string& topic
    ) const {
        return elsewhere_(image, topic) ? LogEpochs::kElsewhere : LogEpochs::kOwn;
    }
    // Does what follow() could not for want of space, with the image as it is; there may be room
    // now. Wakes changed() in any case.
    [[nodiscard]] runtime::Task<Status> finish();
    // Wakes all waiters; afterwards everything answers kNotLeaderOrFollower.
    void close();

    // Null: not on this node, not open yet, or its log could not be opened (failure()).
    [[nodiscard]] PartitionPtr find(const TopicPartition& partition) const;
    [[nodiscard]] PartitionPtr find(std::string_view topic, PartitionId partition) const;
    // Why the log of a replica that should be here is not open; null: none has failed.
    [[nodiscard]] const Error* failure(const TopicPartition& partition) const;
    [[nodiscard]] std::vector<std::pair<TopicPartition, Error>> failures() const;
    // The replicas whose logs are open.
    [[nodiscard]] const std::map<TopicPartition, PartitionPtr, std::less<>>& all() const {
        return partitions_;
    }
    // The image that the table fits; null before the first.
    [[nodiscard]] const std::shared_ptr<const Image>& image() const { return image_; }
    // Until then, a replica may still have its role of the image before.
    [[nodiscard]] runtime::Task<void> wait_until_followed();
    // The partitions that have a replica here, at least one more elsewhere, and no leader.
    [[nodiscard]] std::vector<TopicPartition> leaderless() const;
    // The directory of the metadata log.
    [[nodiscard]] LogDirectory& directory() { return directory_; }
    [[nodiscard]] LogStore& store() { return store_; }
    // The directory of a replica's log, or that of the metadata if it has none.
    [[nodiscard]] LogDirectory& directory_of(const TopicPartition& id) const;
    [[nodiscard]] ReplicaContext& context() { return context_; }
    // Roles were given or taken.
    [[nodiscard]] runtime::Event& changed() { return changed_; }

    [[nodiscard]] const std::map<TopicPartition, Replica>& replicas() const { return replicas_; }
    // Null if the replica is not on this broker.
    [[nodiscard]] const Replica* replica(const TopicPartition& id) const;
    // The facts of a replica that is not on this broker call for no action.
    [[nodiscard]] ReplicaFacts facts(const TopicPartition& id, ReplicaAttempts attempts = {}) const;
    // The latest reason why a replica's log is closed, offline or damaged, or null.
    [[nodiscard]] const Error* fault(const TopicPartition& id) const;
    void note_loss_reported(const TopicPartition& id, const Uuid& topic_id);
    // Runs an action that closes, reopens or replaces a log. It judges the replica again once the
    // image cannot change, and fails with kReplicaNotAvailable if the action is no longer due.
    [[nodiscard]] runtime::Task<Status> perform(
        TopicPartition id, ReplicaAction action, ReplicaAttempts attempts
    );
    // Whether nothing but damaged bytes may be wrong with a log that is due for a rebuild.
    [[nodiscard]] bool may_restore_segments(const TopicPartition& id) const;
    // Closes such a log for a repair. Fails as perform() does.
    [[nodiscard]] runtime::Task<Status> close_to_restore(
        TopicPartition id, ReplicaAttempts attempts
    );
    // Such a replica takes no role until it is repaired or rebuilt.
    [[nodiscard]] bool is_closed_for_repair(const TopicPartition& id) const;
    [[nodiscard]] runtime::Task<Status> open_repaired(TopicPartition id);

    // The rest is for a broker with several disks (partition_table_disks.cpp).
    // Lets the checkpoints of a directory that was added to the store keep high watermarks.
    void attach(LogDirectory& directory);
    void set_cordon(std::function<bool(const LogDirectory&)> rule) {
        is_cordoned_ = std::move(rule);
    }
    // Keeps one log of each partition. Call it before the first follow().
    [[nodiscard]] runtime::Task<void> drop_duplicates(std::shared_ptr<const Image> image);
    // Closes an offline directory and its replicas.
    [[nodiscard]] runtime::Task<void> close_offline(LogDirectory& directory);
    // Gives the replicas of an offline directory that is open again their roles back.
    [[nodiscard]] runtime::Task<void> bring_online(LogDirectory& directory);
    // Recreates the replicas of a lost directory, each once the controller no longer counts on it.
    [[nodiscard]] runtime::Task<void> give_up(const LogDirectory& directory);
    // Where an operator wants replicas to be, including some that this broker does not have yet.
    [[nodiscard]] std::map<TopicPartition, LogDirectory*>& destinations() { return destinations_; }
    void set_being_copied(std::optional<TopicPartition> id) { being_copied_ = std::move(id); }
    [[nodiscard]] bool is_being_copied(const TopicPartition& id) const {
        return being_copied_ == id;
    }
    // Whether the replica can be closed and reopened without forgetting anything about its log.
    [[nodiscard]] bool is_settled(const Partition& partition) const;
    // Closes the log, completes its copy, and reopens it in `to`. After a failure, the replica
    // stays where it was. kReplicaNotAvailable means that it is not settled, or must hand over
    // first.
    [[nodiscard]] runtime::Task<Status> switch_directory(
        PartitionPtr partition, LogDirectory& to, LogCopy& copy
    );

 private:
    struct Change {
        TopicPartition id;
        Image::TopicPtr topic;
        PartitionState state;
        TopicConfig config;
        LogEpochs epochs = LogEpochs::kOwn;
    };
    // Gives a closed replica a directory, or marks it as offline.
    [[nodiscard]] runtime::Task<void> locate(const Change& change);
    [[nodiscard]] LogDirectory* choose_directory(const TopicPartition& id) const;
    [[nodiscard]] runtime::Task<void> discard(LogDirectory& directory, TopicPartition id);
    [[nodiscard]] LogSettings settings_of(const Change& change);
    [[nodiscard]] runtime::Task<Result<PartitionLog*>> log_for(const Change& change);
    [[nodiscard]] runtime::Task<Status> open(const Change& change);
    [[nodiscard]] runtime::Task<Status> unload(PartitionPtr partition);
    [[nodiscard]] runtime::Task<Status> reopen(const Change& change);
    [[nodiscard]] RetiredLog retired_log(const Change& change) const;
    [[nodiscard]] runtime::Task<Status> rebuild(const Change& change);
    [[nodiscard]] runtime::Task<Status> close_for_repair(const Change& change);
    [[nodiscard]] runtime::Task<Status> take_back_predecessor(TopicPartition id);
    // Gives a replica its role again after its log was reopened or set aside.
    [[nodiscard]] runtime::Task<Status> resume(const Change& change);
    [[nodiscard]] const Error* refusal_to_open(const TopicPartition& id) const;
    // Closes the replica's partition, if it has one. The caller keeps it until its log is closed.
    [[nodiscard]] PartitionPtr withdraw(const TopicPartition& id);
    [[nodiscard]] runtime::Task<Status> apply(Change change);
    [[nodiscard]] runtime::Task<void> apply_some(std::vector<Change>& left, Status& first);
    [[nodiscard]] runtime::Task<Status> take_role(PartitionPtr partition, const Change& change);
    [[nodiscard]] Change change_of(const Image::TopicPtr& topic, std::size_t index) const;
    // kUnknownTopicOrPartition: the image has no replica of it here.
    [[nodiscard]] Result<Change> change_here(const TopicPartition& id) const;
    [[nodiscard]] LogDirectory::HighWatermarks high_watermarks(const LogDirectory& directory) const;
    // Of partitions that differ from `old` (null: all).
    void add_changes(
        const Image::TopicPtr& topic, const TopicState* old, std::vector<Change>& changes
    ) const;
    [[nodiscard]] runtime::Task<Status> apply_all(std::vector<Change> changes);
    [[nodiscard]] runtime::Task<void> remove(std::vector<TopicPartition> gone, LogsToKeep keep);
    void follow_standby_policies();
    [[nodiscard]] bool is_here(const PartitionState& state) const;
    void insert(const TopicPartition& id, PartitionPtr partition);
    void erase(const TopicPartition& id);

    struct NameHash : std::hash<std::string_view> {
        using is_transparent = void;
    };

    runtime::World& world_;
    runtime::Log log_lines_;
    LogDirectory& directory_;
    BrokerId node_;
    const TopicConfig file_defaults_;
    TopicConfig defaults_;  // with what is set for all brokers at run time
    ReplicaContext context_;
    runtime::TurnLock turns_;  // held by whatever adds, removes, opens or closes a replica
    runtime::Event changed_;
    std::vector<StateFactory> factories_;
    EpochsFromElsewhere elsewhere_ = [](const auto&, std::string_view) { return false; };
    EpochsFromElsewhere truncated_by_link_ = elsewhere_;
    std::function<PolicyOf(const Image&)> policies_ = [](const Image&) { return nullptr; };
    TierHooks tier_hooks_;
    PolicyOf policy_of_;  // in image_
    std::shared_ptr<const Image> image_;
    // Made by settings_for, taken over when the image names the partition.
    std::map<std::pair<TopicPartition, const LogDirectory*>, std::unique_ptr<PartitionStates>>
        made_states_;
    std::map<TopicPartition, Replica> replicas_;
    // This and by_name_ index the open replicas. Only insert() and erase() change them.
    std::map<TopicPartition, PartitionPtr, std::less<>> partitions_;
    // Every request looks here, for each of its partitions. A topic's replicas lie side by side, by
    // index, so that a scan misses few cache lines. The last of them is never null.
    std::unordered_map<std::string, std::vector<PartitionPtr>, NameHash, std::equal_to<>> by_name_;
    std::set<std::string, std::less<>> unfinished_;  // topics that lack space for a partition
    std::vector<PartitionPtr> not_removed_;          // their logs still refer to their states
    History history_ = History::kContinued;
    bool closed_ = false;
    bool has_followed_ = false;
    LogStore& store_;
    std::function<bool(const LogDirectory&)> is_cordoned_ = [](const auto&) { return false; };
    std::map<TopicPartition, LogDirectory*> destinations_;
    std::optional<TopicPartition> being_copied_;
};

}  // namespace sealane::broker
