#pragma once
// The consumer groups and share groups that read certain topics.

#include "common/client/group_kinds.hpp"

#include <functional>
#include <map>
#include <set>
#include <string>

namespace sealane::client {

struct GroupOfTopics {
    bool has_members = false;
    GroupKind kind = GroupKind::kConsumer;
    GroupOffsets offsets;
};
using GroupsOfTopics = std::map<std::string, GroupOfTopics>;
using GroupTest = std::function<bool(const std::string&)>;

// The groups that have committed offsets in `topics`, or a member that is assigned one of them.
// A group that ACLs keep from the caller is an error if `is_needed`, and is left out otherwise.
[[nodiscard]] runtime::Task<Result<GroupsOfTopics>> groups_of_topics(
    ClusterClient& cluster, std::set<std::string> topics, GroupTest is_needed, Instant deadline
);

}  // namespace sealane::client
