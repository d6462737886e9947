#pragma once
// Copies the end of an open log to the set-aside store, before its owner truncates it.

#include "broker/replication/partition_table.hpp"

namespace sealane::broker {

// Fails with kNotLeaderOrFollower if the leadership or the log changes meanwhile, with kStopped if
// `owner` stops, and with kNoSpace if the copy would reach into the disk's reserve.
[[nodiscard]] runtime::Task<Status> set_aside_records(
    LogDirectory& directory,
    PartitionPtr partition,
    Offset from,
    SetAsideReason reason,
    const runtime::TaskGroup& owner
);

// Copies a follower's contested tail with the transactions that it ends, and then releases the tail
// for truncation. Fails as set_aside_records().
[[nodiscard]] runtime::Task<Status> set_aside_contested_tail(
    LogDirectory& directory, PartitionPtr partition, runtime::TaskGroup& owner
);

}  // namespace sealane::broker
