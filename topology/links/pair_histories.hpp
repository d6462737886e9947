#pragma once
// Two clusters that both start with empty disks form a new pair. If one of them then gets its disks
// back, each holds data that the other never had, and only an operator can choose.

#include "topology/links/cluster_pool.hpp"

#include <string>
#include <vector>

namespace sealane::topology {

// How to keep each of the histories. Empty if the clusters share one, or if either does not
// respond. `link` leads from the primary to the standby.
[[nodiscard]] runtime::Task<std::vector<std::string>> two_histories_advice(
    ClusterPool& pool, const Link& link, Instant deadline
);
// The reason for the loss verdict in that case.
[[nodiscard]] std::string two_histories_reason(const Link& link);

// The IDs of the topics that clients have created at the link's source, if that cluster was rebuilt
// and has not heard its pair yet. Once it has, its fence names them.
[[nodiscard]] runtime::Task<Result<std::map<std::string, Uuid>>> topics_of_rebuilt_source(
    ClusterPool& pool, const Link& link, Instant deadline
);

}  // namespace sealane::topology
