#pragma once
// Writes the topology file of a layout, as its owner would.

#include "tests/simulation/deployments/layout.hpp"

namespace sealane::simulation::deployments {

// Each cluster has a domain and a datacenter of its own name.
[[nodiscard]] std::string topology_file(const Layout& layout);

}  // namespace sealane::simulation::deployments
