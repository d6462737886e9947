#pragma once
// The data directories that the scrub, compaction, retention and repairs work on.

#include "broker/log/upkeep.hpp"
#include "broker/replication/partition_table.hpp"

namespace sealane::broker {

[[nodiscard]] inline std::vector<LogDirectory*> upkeep_directories(PartitionTable& table) {
    return {&table.directory()};
}

[[nodiscard]] inline LogDirectory&
upkeep_directory_of(PartitionTable& table, const TopicPartition& /*id*/) {
    return table.directory();
}

}  // namespace sealane::broker
