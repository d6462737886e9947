#pragma once
// sealane topic origins

#include "topology/cli/command.hpp"

namespace sealane::topology {

[[nodiscard]] CommandSpec origins_command();

}  // namespace sealane::topology
