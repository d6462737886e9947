#pragma once
// sealane cluster release

#include "topology/cli/cluster/cluster_command.hpp"

#include <vector>

namespace sealane::topology {

[[nodiscard]] CommandSpec release_command();

}  // namespace sealane::topology
