#include "common/kafka/records/batch_digest.hpp"

#include "common/base/endian.hpp"

#include <cstring>
#include <xxhash.h>

namespace sealane::kafka {

BatchHash hash_bytes(ByteView bytes) {
    XXH128_canonical_t canonical;
    XXH128_canonicalFromHash(&canonical, XXH3_128bits(bytes.data(), bytes.size()));
    BatchHash hash;
    std::memcpy(hash.data(), canonical.digest, hash.size());
    return hash;
}

BatchHash chain_batch(const BatchHash& before, const Uuid& topic_id, const HashedBatch& batch) {
    std::array<std::byte, 60> bytes;
    std::memcpy(bytes.data(), before.data(), 16);
    std::memcpy(bytes.data() + 16, topic_id.bytes.data(), 16);
    store_be(bytes.data() + 32, batch.base_offset.value);
    store_be(bytes.data() + 40, batch.last_offset.value);
    store_be(bytes.data() + 48, batch.length);
    store_be(bytes.data() + 52, batch.leader_epoch.value);
    store_be(bytes.data() + 56, batch.crc);
    return hash_bytes(bytes);
}

}  // namespace sealane::kafka
