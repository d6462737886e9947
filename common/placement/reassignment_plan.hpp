#pragma once
// Plans for moving replicas: empty some brokers, or balance all of them with few moves. The same
// input gives the same plan. A plan is carried out with AlterPartitionReassignments.
//
// A balanced cluster has, in this order: no replica on an excluded broker; each partition spread
// over racks as evenly as the racks allow; replica counts of the brokers within one of each other;
// their bytes within 10 % or 64 MiB, as far as swapping replicas helps;
// preferred leaderships within one of each other as far as the replicas allow. Moving a leadership
// only changes the order of a partition's replicas and copies no data.

#include "common/placement/placement.hpp"

#include <optional>
#include <set>
#include <vector>

namespace sealane::placement {

struct Partition {
    TopicPartition id;
    Replicas replicas;  // those that it has when a running reassignment ends
    Replicas in_sync;
    bool movable = true;     // false: it only counts as load
    std::int64_t bytes = 0;  // of one replica
};

struct Move {
    TopicPartition partition;
    Replicas from;
    Replicas to;
};
using Plan = std::vector<Move>;  // in the order of the partitions

struct PlanOptions {
    std::set<BrokerId> exclude = {};              // shall hold nothing in the end
    std::optional<std::size_t> replication = {};  // of each partition; no value: as many as it has
    // Planning ends after this many moves of a replica or a leadership, which bounds its cost.
    // Planning again after these moves continues the same plan.
    std::size_t most_steps = SIZE_MAX;
};

// Brokers that are not usable keep what they hold and get nothing. kInvalidReplicationFactor names
// a partition that needs more brokers than there are, and kNoSpace one that must move and would
// take its new broker over the limit of its space.
[[nodiscard]] Result<Plan> plan_balance(
    const std::vector<Broker>& brokers,
    const std::vector<Partition>& partitions,
    const PlanOptions& options
);
// Moves only the replicas of the excluded brokers.
[[nodiscard]] Result<Plan> plan_drain(
    const std::vector<Broker>& brokers,
    const std::vector<Partition>& partitions,
    const PlanOptions& options
);

}  // namespace sealane::placement
