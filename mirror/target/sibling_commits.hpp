#pragma once
// SiblingCommits: the commits that the source of a groups link has reported, restated for the
// partitions in which the target has their roots. Where both clusters place all roots alike, the
// commits stay as they are.

#include "common/link/sibling_partitions.hpp"
#include "mirror/offsets/group_sync.hpp"

namespace sealane::mirror {

class SiblingCommits {
 public:
    using Commits = std::vector<GroupSync::Committed>;

    // Takes all commits of the group. Returns the memory of the earlier commits that it keeps
    // instead.
    std::size_t on_report(const std::string& group, Commits commits);
    void forget_source() { reported_.clear(); }
    // Reads where the target has its roots: in all topics, or only in those in which a group may
    // lack an offset. Returns the groups whose commits at the target may have changed.
    [[nodiscard]] runtime::Task<std::vector<std::string>> refresh(
        client::ClusterClient& target, bool all
    );
    // It leaves a topic out until refresh() has looked at it.
    [[nodiscard]] Commits at_target(const std::string& group) const;

 private:
    using TopicCommits = std::map<PartitionId, GroupSync::Committed>;
    [[nodiscard]] bool awaits_root(const std::string& topic, const TopicCommits& commits) const;

    std::map<std::string, std::map<std::string, TopicCommits>> reported_;  // by group and topic
    std::map<std::string, client::RootsByPartition>
        roots_;  // empty for a topic that is not visible
};

}  // namespace sealane::mirror
