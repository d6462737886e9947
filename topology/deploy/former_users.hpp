#pragma once
// Admins and viewers who were removed from the topology, and whose certificates are still accepted.

#include "topology/model/topology.hpp"

#include <string>
#include <vector>

namespace sealane::topology {

// kBadConfig if a viewer has left the file, and its certificate would gain a client's full access.
[[nodiscard]] Status check_former_viewers(const Topology& topology);
// A former admin keeps such access. That is only a warning, because the removal grants nothing new.
[[nodiscard]] std::vector<std::string> former_admin_warnings(const Topology& topology);

}  // namespace sealane::topology
