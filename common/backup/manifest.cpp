#include "common/backup/manifest.hpp"

#include "common/base/endian.hpp"
#include "common/base/text.hpp"
#include "common/kafka/codec/instantiate.hpp"
#include "common/kafka/records/batch_digest.hpp"

namespace sealane::kafka {

template struct MessageCodec<backup::Manifest>;
template struct MessageCodec<backup::Section>;

}  // namespace sealane::kafka

namespace sealane::backup {
namespace {

std::string zero_padded(std::int64_t number, std::size_t width) {
    const std::string digits = std::to_string(number);
    return std::string(width - std::min(width, digits.size()), '0') + digits;
}

}  // namespace

std::int64_t hash_of_run(ByteView batches) {
    const kafka::BatchHash hash = kafka::hash_bytes(batches);
    return load_be<std::int64_t>(std::as_bytes(std::span(hash)).data());
}

BufferSlice copy_for_successor(Manifest manifest) {
    manifest.cursors.clear();
    manifest.copy_of_previous = {};
    return kafka::encode(manifest, 0).value_or(BufferSlice());
}

std::string manifest_key(std::int64_t generation, std::int64_t number) {
    return concat("log/", zero_padded(generation, 8), "/", zero_padded(number, 12));
}

std::string packs_prefix(std::int64_t generation) {
    return concat("data/", zero_padded(generation, 8), "/");
}

std::string expiry_mark_key(std::int64_t generation) {
    return concat("log/", zero_padded(generation, 8), "/oldest");
}

std::string section_place(const SectionEntry& entry) {
    return concat(entry.pack, "@", entry.position);
}

}  // namespace sealane::backup
