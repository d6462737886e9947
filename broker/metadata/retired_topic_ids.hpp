#pragma once
// The ids of topics that were deleted in a cluster with links. A replica link's copy takes the id
// of its source topic, so the same id can be proposed twice. It must not be used twice: a broker
// that was down in between would take its old log for a replica of the new topic, and fences,
// committed offsets and the caches of clients would apply to the new topic too. Deciders.

#include "broker/metadata/image.hpp"

namespace sealane::broker {

// Beyond this number the oldest id is forgotten, because every image holds all of them.
inline constexpr std::size_t kMaxRetiredTopicIds = 4096;

// Adds the records that retire the id of a topic that `records` deletes.
void retire_topic_id(Records& records, const Image& image, const Uuid& topic);
// Whether a new topic may take an id that another cluster has chosen.
[[nodiscard]] bool is_unused_topic_id(const Image& image, const Uuid& id);

}  // namespace sealane::broker
