#pragma once
// Turns the verified times into offsets of the source, and those into offsets of an aggregate.

#include "topology/verify/compare_replica.hpp"

#include <map>

namespace sealane::topology {

// A time that no record has reached gives the largest offset.
[[nodiscard]] runtime::Task<Result<std::map<TopicPartition, LogExtent>>> look_up_windows(
    client::ClusterClient& source,
    std::vector<TopicPartition> partitions,
    VerifiedTimes times,
    Instant deadline
);

// The part of the target's log that has the origin's records of the window. Where the origin map
// does not have an end of the window, the result extends to that end of the log.
[[nodiscard]] runtime::Task<Result<LogExtent>> window_in_aggregate(
    ComparedSides sides, kafka::MirrorOrigin origin, TopicPartition target
);

}  // namespace sealane::topology
