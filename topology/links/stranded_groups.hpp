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

// Returns the name that a group of the link's source has at its target. A far standby has the
// groups of its pair under their plain names.
[[nodiscard]] std::string group_name_at_target(
    const Topology& topology, const Link& link, const std::string& group
);

// The stranded groups of `topics`, sorted by name, and the groups that ACLs hide. A hidden group
// is an error if `is_needed`.
[[nodiscard]] runtime::Task<Result<std::vector<StrandedGroup>>> find_stranded_groups(
    client::ClusterClient& old_primary,
    client::ClusterClient& new_primary,
    std::set<std::string> topics,
    client::GroupTest is_needed,
    std::function<std::string(const std::string&)> name_at_new,
    Instant deadline
);

}  // namespace sealane::topology
