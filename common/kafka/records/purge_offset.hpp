#pragma once
// Compaction purges a tombstone or a transaction marker when its delete horizon has passed. A copy
// of the log that misses one keeps a deleted key, or never learns how a transaction ended. The
// purge offset of a log lies above everything that was purged from it.

#include "common/base/ids.hpp"

#include <algorithm>

namespace sealane::kafka {

// Whether a copy that ends at `end` may have missed a tombstone or a marker that it needs. Purges
// below `baseline` do not matter: the records that they concern were gone when the copy began.
[[nodiscard]] constexpr bool has_missed_purge(Offset end, Offset baseline, Offset purged_to) {
    return purged_to > std::max(end, baseline);
}

}  // namespace sealane::kafka
