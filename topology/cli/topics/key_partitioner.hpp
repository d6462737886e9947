#pragma once
// The ways in which Kafka's client libraries choose a partition for a key. They differ, so a
// tombstone deletes its key only if it is placed as the key's records were.

#include "common/base/buffer.hpp"
#include "common/base/ids.hpp"
#include "common/base/result.hpp"

namespace sealane::topology {

using KeyPartitioner = PartitionId (*)(ByteView key, std::int32_t partition_count);

// Takes the values of --partitioner, and librdkafka's names for them.
[[nodiscard]] Result<KeyPartitioner> key_partitioner_named(std::string_view name);

}  // namespace sealane::topology
