#pragma once
// The records that a group would miss if it moved over a groups link, because only the source has
// them.

#include "common/link/groups_of_topics.hpp"
#include "topology/links/link_status.hpp"

namespace sealane::topology {

// Returns a sentence for each of the source's `groups` that the link selects and that would miss
// records.
[[nodiscard]] runtime::Task<Result<std::vector<std::string>>> describe_missed_records(
    ClusterPool& pool, const Link& link, const client::GroupsOfTopics& groups, Instant deadline
);

// The same for all groups of the source.
[[nodiscard]] runtime::Task<Result<std::vector<std::string>>> read_missed_records(
    ClusterPool& pool, const Link& link, Instant deadline
);

}  // namespace sealane::topology
