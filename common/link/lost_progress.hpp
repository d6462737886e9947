#pragma once
// A link's progress is stored in another partition than its records, so a target can lose the
// records and keep the progress.

#include "common/link/stored_progress.hpp"

#include <functional>

namespace sealane::client {

// Keeps only the target topics that `selects` accepts, and resets those whose partitions no longer
// have the link's positions. Fails if a partition does not respond.
[[nodiscard]] runtime::Task<Result<StoredProgress>> read_checked_progress(
    ClusterClient& target,
    std::set<std::string> links,
    std::function<bool(const std::string&)> selects,
    Instant deadline
);

}  // namespace sealane::client
