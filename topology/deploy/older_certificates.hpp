#pragma once
// Notices an outdated copy of the secrets folder.

#include "topology/deploy/host_plan.hpp"

namespace sealane::topology {

// Fails if a host would get a certificate that was issued before the one that it has.
[[nodiscard]] Status check_none_older(const std::vector<PlannedProcess>& processes, WallTime now);

}  // namespace sealane::topology
