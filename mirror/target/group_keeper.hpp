#pragma once
// GroupKeeper: carries committed group offsets of one link to the target, about once a second. A
// replica's offsets are the source's; an aggregate's go through the target's map. Groups that moved
// are looked at in every round, all of them in every fifth: what has expired or was set back at the
// target comes back.

#include "common/client/groups_committed.hpp"
#include "mirror/offsets/group_sync.hpp"
#include "mirror/target/link_board.hpp"

#include <functional>

namespace sealane::mirror {

class GroupKeeper {
 public:
    explicit GroupKeeper(LinkBoard& board);

    void on_groups(const Groups& groups);
    // A new session reports all groups again.
    void forget_source() { sync_ = GroupSync(board_.context.half.link); }
    // One round: reads what the target has, translates, writes.
    [[nodiscard]] runtime::Task<void> follow();
    [[nodiscard]] std::vector<GroupStatus> status() const;
    [[nodiscard]] std::vector<std::string> names() const;  // at the source

 private:
    // One group's entries, and what the target has committed for it.
    struct Compared {
        std::vector<GroupSync::Committed> source;
        std::map<TopicPartition, client::CommittedOffset> target;
    };
    [[nodiscard]] std::string target_group(const std::string& group) const;
    [[nodiscard]] std::optional<TopicPartition> target_of(const TopicPartition& source) const;
    [[nodiscard]] runtime::Task<void> read_target(std::vector<std::string> groups);
    // Where the groups go on at the target; entries without a place wait for the next round.
    [[nodiscard]] runtime::Task<void> find_places();
    [[nodiscard]] runtime::Task<void> find_replica_places();
    [[nodiscard]] runtime::Task<void> translate(TopicPartition source);
    [[nodiscard]] runtime::Task<void> translate_foreign(TopicPartition source);
    void place(const TopicPartition& source, Offset committed, GroupSync::Place place);
    [[nodiscard]] std::vector<Offset> committed_at(const TopicPartition& source) const;
    [[nodiscard]] runtime::Task<void> write(std::string group);

    LinkBoard& board_;
    GroupSync sync_;
    int round_ = 0;
    std::map<std::string, Compared> compared_;  // in this round
    // In this round: a partition's source offsets and where they lie at the target.
    std::map<TopicPartition, std::map<Offset, GroupSync::Place>> places_;
    std::map<std::string, GroupStatus> status_;
};

}  // namespace sealane::mirror
