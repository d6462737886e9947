#include "common/backup/checkpoint.hpp"

#include "common/kafka/codec/instantiate.hpp"

namespace sealane::kafka {

template struct MessageCodec<backup::Checkpoint>;

}  // namespace sealane::kafka

namespace sealane::backup {

std::string checkpoint_key(std::int64_t generation, ManifestRange range) {
    const std::string last = manifest_key(generation, range.end() - 1);
    return manifest_key(generation, range.first) + "-" + last.substr(last.rfind('/') + 1);
}

Manifest merged_manifest(const Checkpoint& checkpoint) {
    Manifest merged;
    merged.last_point_ms = checkpoint.last_point_ms;
    merged.current_as_of_ms = checkpoint.current_as_of_ms;
    merged.interval_ms = checkpoint.interval_ms;
    merged.has_point = checkpoint.point_manifest >= 0;
    merged.point = checkpoint.point;
    merged.pair_epoch = checkpoint.pair_epoch;
    merged.stale_groups_cause = checkpoint.stale_groups_cause;
    return merged;
}

}  // namespace sealane::backup
