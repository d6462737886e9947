#pragma once
// Holds a link's replication lag against its RPO objective.

#include "topology/links/part_reader.hpp"

namespace sealane::topology {

// Returns the least age of the lag in milliseconds if it exceeds the objective, from the clusters
// alone. Producers may set old timestamps, so records count as overdue only if the target still
// lacks them a second later.
[[nodiscard]] runtime::Task<Result<std::optional<std::int64_t>>> measure_overdue_lag(
    PartRequest request
);

}  // namespace sealane::topology
