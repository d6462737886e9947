#include "broker/log/directory/log_owner.hpp"

#include "broker/log/directory/disk_budget.hpp"
#include "common/base/crc32c.hpp"

namespace sealane::broker {

// With n brokers, each leads every nth partition of a topic, so a remainder could put them all on
// one shard. Steps of the golden ratio spread such a series too, and more evenly than a hash does.
std::uint32_t log_owner(std::string_view topic, PartitionId partition, std::uint32_t shards) {
    if (shards == 1 || reserve_access_of(topic) != ReserveAccess::kNone) return 0;
    constexpr std::uint32_t kGoldenStep = 0x9E3779B9;
    const std::uint32_t point =
        (crc32c(as_bytes(topic)) + static_cast<std::uint32_t>(partition.value)) * kGoldenStep;
    return static_cast<std::uint32_t>((std::uint64_t{point} * shards) >> 32U);
}

}  // namespace sealane::broker
