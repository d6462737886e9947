#pragma once
// PartitionTable: the replicas on this node. Follows the metadata image: opens logs of new
// replicas, gives each its role (leader, follower), applies topic configs, removes what was deleted
// or moved away. Replicas whose logs are damaged stand in damaged() until they are rebuilt.

#include "broker/log/log_directory.hpp"
#include "broker/log/log_survey.hpp"
#include "broker/metadata/image.hpp"
#include "broker/metadata/topic_decisions.hpp"
#include "broker/replication/partition.hpp"
#include "broker/replication/replication_config.hpp"
#include "common/runtime/turn_lock.hpp"

#include <functional>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <unordered_map>

namespace sealane::broker {

using PartitionPtr = std::shared_ptr<Partition>;
using LogsToKeep = std::map<TopicPartition, SetAsideReason>;

class PartitionTable {
 public:
    // Other owners' states for a new partition (mirrored origins).
    using StateFactory =
        std::function<std::vector<std::unique_ptr<LogState>>(const TopicPartition&)>;
    PartitionTable(
        runtime::World& world,
        LogDirectory& directory,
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

    void add_state_factory(StateFactory factory) { factories_.push_back(std::move(factory)); }
    // Told after a replica has taken a role (also the same role in another leader epoch), and with
    // kNone before it is removed or closed. Must not suspend.
    using RoleListener = std::function<void(const PartitionPtr&, ReplicaRole)>;
    void add_role_listener(RoleListener listener) { listeners_.push_back(std::move(listener)); }
    // For LogDirectory::open: states and settings of a log found on disk.
    [[nodiscard]] LogSettings settings_for(const TopicPartition& partition);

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
    [[nodiscard]] const std::map<TopicPartition, Error, std::less<>>& failures() const {
        return failures_;
    }
    [[nodiscard]] const std::map<TopicPartition, PartitionPtr, std::less<>>& all() const {
        return partitions_;
    }
    // The image that the table fits; null before the first.
    [[nodiscard]] const std::shared_ptr<const Image>& image() const { return image_; }
    // Until then, a replica may still have its role of the image before.
    [[nodiscard]] runtime::Task<void> wait_until_followed();
    // The partitions that have a replica here, at least one more elsewhere, and no leader.
    [[nodiscard]] std::vector<TopicPartition> leaderless() const;
    [[nodiscard]] LogDirectory& directory() { return directory_; }
    [[nodiscard]] ReplicaContext& context() { return context_; }
    // Roles were given or taken.
    [[nodiscard]] runtime::Event& changed() { return changed_; }

    // Replicas of this node whose logs are missing, do not open, are offline, or were found
    // damaged.
    struct Damaged {
        TopicPartition id;
        Uuid topic_id;
        Error cause;
    };
    [[nodiscard]] std::vector<Damaged> damaged() const;
    // Why a replica's log is closed, offline or damaged; null if it is none of these.
    [[nodiscard]] const Error* fault(const TopicPartition& id) const;
    // Opens a log that did not open, or that a shortage took offline, and gives the replica its
    // role. kReplicaNotAvailable when it is no such log; else why it still does not open.
    [[nodiscard]] runtime::Task<Status> reopen(TopicPartition id);
    // Moves the damaged log aside (kept as `*-damaged`) and begins an empty one that follows the
    // leader. Only when the image has another leader and this node in no in-sync set: else
    // kReplicaNotAvailable, nothing changes, and the log is read as far as it goes.
    [[nodiscard]] runtime::Task<Status> rebuild(TopicPartition id);
    // Closes the log of a replica that is marked as lost and has no leader. It takes no role and is
    // left out of damaged() until open_repaired() or rebuild() succeeds.
    [[nodiscard]] runtime::Task<Result<ClosedLog>> close_for_repair(TopicPartition id);
    [[nodiscard]] bool is_closed_for_repair(const TopicPartition& id) const {
        return in_repair_.contains(id);
    }
    [[nodiscard]] runtime::Task<Status> open_repaired(TopicPartition id);
    // Whether rebuild() has set aside a log that is longer than its new copy so far.
    [[nodiscard]] bool has_longer_predecessor(const TopicPartition& id) const;
    // Without a leader, that copy cannot finish. Puts the old log back, closed for a repair.
    [[nodiscard]] runtime::Task<Result<ClosedLog>> take_back_predecessor(TopicPartition id);

 private:
    struct Change {
        TopicPartition id;
        Image::TopicPtr topic;
        PartitionState state;
        TopicConfig config;
        LogEpochs epochs = LogEpochs::kOwn;
    };
    [[nodiscard]] LogSettings settings_of(const Change& change);
    [[nodiscard]] runtime::Task<Result<PartitionLog*>> log_for(const Change& change);
    [[nodiscard]] runtime::Task<Status> open(const Change& change);
    [[nodiscard]] runtime::Task<Status> unload(PartitionPtr partition);
    [[nodiscard]] runtime::Task<Status> open_failed(TopicPartition id);
    // Takes the replica out of the table. The caller keeps it until its log is closed.
    [[nodiscard]] PartitionPtr withdraw(const TopicPartition& id);
    [[nodiscard]] runtime::Task<Status> apply(Change change);
    [[nodiscard]] runtime::Task<void> apply_some(std::vector<Change>& left, Status& first);
    [[nodiscard]] runtime::Task<Status> take_role(PartitionPtr partition, const Change& change);
    [[nodiscard]] Change change_of(const Image::TopicPtr& topic, std::size_t index) const;
    // kUnknownTopicOrPartition: the image has no replica of it here.
    [[nodiscard]] Result<Change> change_here(const TopicPartition& id) const;
    [[nodiscard]] LogDirectory::HighWatermarks high_watermarks() const;
    // Of partitions that differ from `old` (null: all).
    void add_changes(
        const Image::TopicPtr& topic, const TopicState* old, std::vector<Change>& changes
    ) const;
    [[nodiscard]] runtime::Task<Status> apply_all(std::vector<Change> changes);
    [[nodiscard]] runtime::Task<void> remove(std::vector<TopicPartition> gone, LogsToKeep keep);
    void follow_standby_policies();
    [[nodiscard]] bool is_here(const PartitionState& state) const;
    void tell(const PartitionPtr& partition, ReplicaRole role) const;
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
    runtime::TurnLock turns_;  // follow() and rebuild()
    runtime::Event changed_;
    std::vector<StateFactory> factories_;
    std::vector<RoleListener> listeners_;
    EpochsFromElsewhere elsewhere_ = [](const auto&, std::string_view) { return false; };
    EpochsFromElsewhere truncated_by_link_ = elsewhere_;
    std::function<PolicyOf(const Image&)> policies_ = [](const Image&) { return nullptr; };
    PolicyOf policy_of_;  // in image_
    std::shared_ptr<const Image> image_;
    // Made by settings_for, taken over when the image names the partition.
    std::map<TopicPartition, std::unique_ptr<PartitionStates>> made_states_;
    std::map<TopicPartition, PartitionPtr, std::less<>> partitions_;
    // Every request looks here, for each of its partitions. A topic's replicas lie side by side, by
    // index, so that a scan misses few cache lines. The last of them is never null.
    std::unordered_map<std::string, std::vector<PartitionPtr>, NameHash, std::equal_to<>> by_name_;
    std::map<TopicPartition, Error, std::less<>> failures_;  // of those whose logs did not open
    std::set<std::string, std::less<>> unfinished_;  // topics that lack space for a partition
    std::vector<PartitionPtr> not_removed_;          // their logs still refer to their states
    std::set<TopicPartition> in_repair_;
    std::map<TopicPartition, ClosedLog> predecessors_;  // until the replica is in sync
    History history_ = History::kContinued;
    bool closed_ = false;
};

}  // namespace sealane::broker
