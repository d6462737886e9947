#pragma once
// Consumer groups that stay at a cluster after it has stopped being the primary. A fenced cluster
// returns no error to consumers, so only the operator can notice them.

#include "common/link/groups_of_topics.hpp"
#include "topology/judge/link_facts.hpp"

#include <set>
#include <string>
#include <vector>

namespace sealane::topology {

using client::GroupsOfTopics;

// The stranded groups of `topics`, sorted by name.
[[nodiscard]] runtime::Task<Result<std::vector<StrandedGroup>>> find_stranded_groups(
    client::ClusterClient& old_primary,
    client::ClusterClient& new_primary,
    std::set<std::string> topics,
    Instant deadline
);

}  // namespace sealane::topology
