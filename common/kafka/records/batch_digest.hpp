#pragma once
// The hash that a broker chains over the batches of a log, and that PartitionDigest returns.

#include "common/base/buffer.hpp"
#include "common/base/ids.hpp"

#include <array>

namespace sealane::kafka {

using BatchHash = std::array<std::uint8_t, 16>;

// XXH3-128, most significant byte first.
[[nodiscard]] BatchHash hash_bytes(ByteView bytes);

struct HashedBatch {
    Offset base_offset;
    Offset last_offset;
    std::uint32_t length = 0;
    LeaderEpoch leader_epoch;
    std::uint32_t crc = 0;
};
// PartitionDigest begins with a hash of zeros, and uses a topic ID of zeros.
[[nodiscard]] BatchHash chain_batch(
    const BatchHash& before, const Uuid& topic_id, const HashedBatch& batch
);

}  // namespace sealane::kafka
