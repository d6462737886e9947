#pragma once
// An operator's assertion that clusters are off, and the overrides that follow from it.

#include "topology/recovery/abandon_target.hpp"

namespace sealane::topology {

// `lost` is the cluster that the operation continues without, which `down` must name. Refuses if a
// named cluster responds. A failover still asks a witness that `down` does not name.
[[nodiscard]] runtime::Task<Result<FailoverOptions>> check_down_assertion(
    ClusterPool& pool,
    const Link& link,
    std::string lost,
    std::vector<std::string> down,
    Instant deadline
);

}  // namespace sealane::topology
