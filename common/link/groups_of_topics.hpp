#pragma once
// The consumer groups and share groups that read certain topics.

#include "common/client/group_kinds.hpp"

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

// The groups that have committed offsets in `topics`, or a member that is assigned one of them.
[[nodiscard]] runtime::Task<Result<GroupsOfTopics>> groups_of_topics(
    ClusterClient& cluster, std::set<std::string> topics, Instant deadline
);

}  // namespace sealane::client
