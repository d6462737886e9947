#pragma once
// sealane pair client-config and sealane cluster client-config.

#include "topology/cli/command.hpp"

namespace sealane::topology {

[[nodiscard]] CommandSpec pair_client_config_command();
[[nodiscard]] CommandSpec cluster_client_config_command();

}  // namespace sealane::topology
