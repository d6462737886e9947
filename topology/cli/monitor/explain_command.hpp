#pragma once
// sealane explain

#include "topology/cli/command.hpp"

namespace sealane::topology {

[[nodiscard]] CommandSpec explain_command();

}  // namespace sealane::topology
