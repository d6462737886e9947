#pragma once
// Writes the topology file of a layout, as its owner would.

#include "tests/simulation/deployments/layout.hpp"

namespace sealane::simulation::deployments {

// Each cluster has a domain and a datacenter of its own name.
[[nodiscard]] std::string topology_file(const Layout& layout);
// The file of the broker that stands in for Apache Kafka. It admits no principal to its private
// APIs.
[[nodiscard]] std::string kafka_stand_in_file(const std::string& cluster);

}  // namespace sealane::simulation::deployments
