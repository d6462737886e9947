#pragma once
// Decisions about the snapshot of one share group in one partition, which the coordinator and the
// partition's leader both take.

#include "common/kafka/messages/share_state.hpp"

namespace sealane::broker::groups {

// Whether its ranges ascend from its start offset without overlapping.
[[nodiscard]] bool is_well_formed(const kafka::ShareSnapshot& snapshot);

// Forgets everything from `end` on. A log that was truncated there gives those offsets to new
// records, and an old acknowledgement would skip them.
[[nodiscard]] kafka::ShareSnapshot truncated(kafka::ShareSnapshot snapshot, Offset end);

// How many offsets after the start offset are settled.
[[nodiscard]] std::int64_t settled_count(const kafka::ShareSnapshot& snapshot);

}  // namespace sealane::broker::groups
