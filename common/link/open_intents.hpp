#pragma once
// Finds out how much of a link's open intents (common/failover/write_intents.hpp) Apache Kafka has
// stored, and keeps the rest from arriving later.

#include "common/client/cluster_client.hpp"
#include "common/failover/write_intents.hpp"

#include <set>

namespace sealane::client {

using IntentPositions = std::map<kafka::MirrorOrigin, kafka::LinkPosition>;

// Returns the position as the partition's log shows it now. `timeout` limits the time without
// progress.
[[nodiscard]] runtime::Task<Result<kafka::LinkPosition>> read_intent(
    ClusterClient& target,
    PartitionId partition,
    kafka::LinkPosition position,
    failover::OtherProducers others,
    Duration timeout
);

// The same for many positions. While intents stay open, it reads again for `wait`, because their
// mirror may be writing them. An error in one partition does not hold up the others.
[[nodiscard]] runtime::Task<Status> read_intents(
    ClusterClient& target,
    IntentPositions& positions,
    failover::OtherProducers others,
    Duration wait,
    Duration timeout
);

// Writes a marker with a higher epoch into the partition of each open intent, which Kafka then
// refuses. This takes the writers' transactional IDs. Returns the producers that no longer belong
// to their IDs, and so cannot be fenced.
[[nodiscard]] runtime::Task<Result<std::set<ProducerId>>> fence_intents(
    ClusterClient& target, std::string link, const IntentPositions& positions, Instant deadline
);

// Leaves no intent of a standby open, and stores the final positions. The link's mirrors must be
// unable to commit further intents for these partitions.
[[nodiscard]] runtime::Task<Status> close_intents(
    ClusterClient& standby, std::string link, IntentPositions& positions, Instant deadline
);

}  // namespace sealane::client
