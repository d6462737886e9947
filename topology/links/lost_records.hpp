#pragma once
// Counts the committed records that only the source of a replica link has, by reading them. It
// reads for at most 5 s and about 16 MiB, and returns the rest as unread offsets.

#include "common/link/salvage_keeper.hpp"
#include "topology/links/link_status.hpp"

namespace sealane::topology {

using LossCounts = std::map<TopicPartition, LossCount>;

[[nodiscard]] runtime::Task<LossCounts> count_tails(
    client::ClusterClient& old_primary, std::vector<client::SalvagePart> tails, Instant deadline
);

// What a failover has lost, or would lose now. `status` has the log ends of both clusters. After a
// failover, records that aggregate links fetch again do not count.
[[nodiscard]] runtime::Task<LossCounts> count_lost_records(
    ClusterPool& pool, const Link& link, const LinkStatus& status, Instant deadline
);

}  // namespace sealane::topology
