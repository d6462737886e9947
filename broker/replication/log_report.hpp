#pragma once
// Describes this broker's logs for the controller while their partitions have no leader
// (broker/metadata/log_election.hpp).

#include "broker/replication/partition_table.hpp"

namespace sealane::broker {

// Call it right after PartitionTable::wait_until_followed().
[[nodiscard]] std::vector<kafka::ReportReplicaLogsRequest::Log> describe_leaderless_logs(
    PartitionTable& table
);

}  // namespace sealane::broker
