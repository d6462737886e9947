#pragma once
// Which shard owns a partition. A core. Nothing on disk or on the wire depends on the result.

#include "common/base/ids.hpp"

#include <cstdint>
#include <string_view>

namespace sealane::broker {

// Internal topics are on the first shard, with their coordinators.
[[nodiscard]] std::uint32_t log_owner(
    std::string_view topic, PartitionId partition, std::uint32_t shards
);

}  // namespace sealane::broker
