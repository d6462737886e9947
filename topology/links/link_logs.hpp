#pragma once
// Reads a link's state at its target, and the topics and log ends of both of its clusters.

#include "topology/links/part_reader.hpp"

namespace sealane::topology {

// Defined in link_state.cpp.
[[nodiscard]] runtime::Task<Result<LinkAtTarget>> read_link_at_target(
    client::ClusterClient& target, const Link& link, Instant deadline
);

[[nodiscard]] runtime::Task<Result<LinkLogs>> read_link_logs(PartRequest request);

// A pair's coordinator logs are not among its topics, but every switchover waits for them. Returns
// the name of one that is another topic at the target.
[[nodiscard]] runtime::Task<Result<std::string>> find_foreign_pair_log(PartRequest request);
// A partition in which a far standby has records that its pair has lost.
[[nodiscard]] runtime::Task<Result<std::optional<TopicPartition>>> find_log_ahead_of_pair(
    PartRequest request
);

}  // namespace sealane::topology
