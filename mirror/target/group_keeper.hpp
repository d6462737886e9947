#pragma once
// GroupKeeper: replicates the committed group offsets of one link to the target, about once a
// second. A replica's offsets are the source's; an aggregate's go through the target's map. Groups
// that moved are looked at in every round, all of them in every fifth.

#include "common/client/groups_committed.hpp"
#include "common/runtime/turn_lock.hpp"
#include "mirror/link/name_filter.hpp"
#include "mirror/offsets/group_sync.hpp"
#include "mirror/target/group_settings_keeper.hpp"
#include "mirror/target/journal_keeper.hpp"
#include "mirror/target/kafka/earlier_records.hpp"
#include "mirror/target/link_board.hpp"
#include "mirror/target/sibling_commits.hpp"
#include "mirror/transport/peer_memory.hpp"

namespace sealane::mirror {

class GroupKeeper {
 public:
    explicit GroupKeeper(LinkBoard& board);

    // kMalformed: the groups need too much memory.
    [[nodiscard]] Status on_groups(const Groups& groups);
    [[nodiscard]] static std::size_t memory_for(const Groups::Group& group);
    // A groups link replicates no topics. This returns the report without them.
    [[nodiscard]] Topics on_sibling_topics(const Topics& report);
    // A new session reports all groups again.
    void forget_source();
    // One round: reads what the target has, translates, writes.
    [[nodiscard]] runtime::Task<void> follow();
    // A round for the changed groups. It succeeds when the target has their offsets in the
    // synchronous topics, or refuses them for good.
    [[nodiscard]] runtime::Task<Status> confirm(const Changes& frame);
    [[nodiscard]] std::vector<GroupStatus> status() const;
    void add_warnings(std::vector<std::string>& warnings) const;
    [[nodiscard]] std::vector<std::string> names() const;  // at the source

 private:
    // One offset of one group, as a round finds out about it.
    struct Compared {
        GroupSync::Committed source;
        TopicPartition target;
        std::optional<TargetCommit> there = std::nullopt;
        std::optional<GroupSync::Place> place = std::nullopt;  // none: it waits for the next round
        std::optional<Offset> commit = std::nullopt;
        bool has_position = false;  // a replica's leader has responded
        // No copy of a record that the group has read at the source is at or after this offset.
        Offset read_end{0};
        // The same records are at most so many from `there` on, counted in the source's offsets.
        std::int64_t read_after_there = INT64_MAX;
        std::map<Offset, std::int64_t> reread_from = {};  // a groups link counts with this instead
    };
    using Some = std::vector<Compared*>;

    [[nodiscard]] std::vector<GroupSync::Committed> commits_of(const Groups::Group& group) const;
    [[nodiscard]] std::string target_group(const std::string& group) const;
    [[nodiscard]] std::optional<TopicPartition> target_of(const GroupSync::Committed& one) const;
    [[nodiscard]] JournalKey journal_key(const Compared& one) const;
    [[nodiscard]] bool is_aggregate() const {
        return board_.context.half.kind != LinkKind::kReplica;
    }
    [[nodiscard]] bool is_sibling() const { return board_.context.half.kind == LinkKind::kGroups; }
    [[nodiscard]] client::GroupKind kind_of(const std::string& group) const;
    [[nodiscard]] bool reads_copies(const std::string& group) const;
    [[nodiscard]] runtime::Task<void> find_obstacles();
    [[nodiscard]] runtime::Task<void> follow_settings();
    [[nodiscard]] runtime::Task<void> add_groups_of_pair();
    [[nodiscard]] runtime::Task<void> follow_groups(std::vector<std::string> groups);
    [[nodiscard]] runtime::Task<Status> follow_deletions(const Changes& frame);
    // Deletes those of the target's offsets that the source lacks.
    [[nodiscard]] runtime::Task<Status> follow_deletion(
        std::string group, client::GroupOffsets there
    );
    void note_error(const std::string& group, const Error& error);
    [[nodiscard]] runtime::Task<void> read_target(std::vector<std::string> groups);
    // Takes the round's groups by their target names, and drops those that it cannot reach.
    [[nodiscard]] runtime::Task<void> connect_to_coordinators(
        std::map<std::string, std::string>& by_target
    );
    // In group_places.cpp: where the groups resume at the target.
    [[nodiscard]] runtime::Task<void> find_places();
    [[nodiscard]] runtime::Task<void> find_replica_places(Some all);
    [[nodiscard]] runtime::Task<void> find_upstream_places(Some all);
    // These three take the offsets of one source partition.
    [[nodiscard]] runtime::Task<void> translate(Some all);
    // The records below `copied_end` count as read.
    [[nodiscard]] runtime::Task<void> translate_from(Some all, Offset copied_end);
    [[nodiscard]] runtime::Task<void> translate_foreign(Some all);
    // In group_siblings.cpp: places by the roots of the records.
    [[nodiscard]] runtime::Task<void> find_sibling_places();
    // Members that have joined before their offsets arrived would start at auto.offset.reset. This
    // removes them, so that the next commit is accepted, and they rejoin at its offsets. Returns
    // whether it has removed any.
    [[nodiscard]] runtime::Task<bool> remove_early_members(const std::string& group);
    // These two take the offsets of one partition.
    [[nodiscard]] runtime::Task<void> place_in_sibling(Some all);
    [[nodiscard]] runtime::Task<void> advance_by_roots(Some all);
    // Keeps the places in an aggregate of Apache Kafka before the records of other producers.
    [[nodiscard]] runtime::Task<void> hold_back_foreign(Some all);
    [[nodiscard]] Offset read_at_target(const Compared& one) const;
    [[nodiscard]] Offset trusted_commit(const Compared& one) const;
    void decide(Compared& one);
    void count_reread(const std::string& group);
    [[nodiscard]] runtime::Task<void> write(std::string group);

    LinkBoard& board_;
    NameFilter filter_;
    GroupSync sync_;
    SiblingCommits sibling_commits_;
    JournalKeeper journal_;
    GroupSettingsKeeper settings_{board_, filter_};
    NameFilter sibling_topics_{
        board_.context.half.topics_include, board_.context.half.topics_exclude
    };
    std::set<std::string> compacted_;      // those of them that the source compacts
    std::set<std::string> merged_topics_;  // those with records of several sites
    client::GroupTypes types_;
    std::set<std::string> both_ways_;  // the share groups that a reverse link replicates too
    bool has_new_type_ = false;
    bool awaits_report_ = false;  // the first one of a session
    EarlierRecords earlier_{board_.context.cluster};
    int round_ = 0;
    runtime::TurnLock round_lock_{board_.world().waits()};
    std::map<std::string, Error> unplaced_;  // in this round, by group
    Status round_status_;                    // an error of this round that a retry may end
    std::map<std::string, std::vector<Compared>> compared_;  // in this round, by group
    std::set<std::string> at_source_;  // the groups that have offsets there, by target name
    std::map<std::string, GroupStatus> status_;
    MemoryBudget<std::string> budget_{"groups"};  // a group is charged while it has a status
    // By group. A translated offset is committed only over a connection that is older than the
    // round's reads, because a target that was restored since has other records at that offset.
    std::map<std::string, std::shared_ptr<client::Connection>> coordinators_;
};

}  // namespace sealane::mirror
