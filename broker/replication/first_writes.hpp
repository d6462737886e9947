#pragma once
// A log that has been idle since the start replaces a file before its first record. Whoever is
// about to write to many logs, one after the other, has them do that side by side.

#include "broker/replication/partition_table.hpp"

#include <vector>

namespace sealane::broker {

[[nodiscard]] inline bool awaits_first_write(Partition& partition) {
    return !partition.closed() && !partition.log().is_ready_for_writes();
}

// What fails here is tried again by the append, and reported there.
[[nodiscard]] runtime::Task<void> prepare_first_writes(
    runtime::World& world, std::vector<PartitionPtr> partitions
);

}  // namespace sealane::broker
