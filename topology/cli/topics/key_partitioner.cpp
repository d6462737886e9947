#include "topology/cli/topics/key_partitioner.hpp"

#include "common/client/partitioner.hpp"

#include <boost/crc.hpp>

#include <cstdlib>

namespace sealane::topology {
namespace {

PartitionId partition_by_crc32(ByteView key, std::int32_t partition_count) {
    boost::crc_32_type crc;
    crc.process_bytes(key.data(), key.size());
    return PartitionId(
        static_cast<std::int32_t>(crc.checksum() % static_cast<std::uint32_t>(partition_count))
    );
}

PartitionId partition_by_fnv1a(ByteView key, std::int32_t partition_count) {
    std::uint32_t hash = 0x811C9DC5U;
    for (const std::byte byte : key)
        hash = (hash ^ std::to_integer<std::uint32_t>(byte)) * 0x01000193U;
    return PartitionId(std::abs(static_cast<std::int32_t>(hash) % partition_count));
}

}  // namespace

Result<KeyPartitioner> key_partitioner_named(std::string_view name) {
    if (name == "murmur2" || name == "murmur2_random") return &client::partition_for_key;
    if (name == "crc32" || name == "consistent" || name == "consistent_random")
        return &partition_by_crc32;
    if (name == "fnv1a" || name == "fnv1a_random") return &partition_by_fnv1a;
    return fail(
        ErrorCode::kBadConfig,
        "--partitioner is murmur2 (Java), crc32 (librdkafka and kcat) or fnv1a (Sarama), not '" +
            std::string(name) + "'"
    );
}

}  // namespace sealane::topology
