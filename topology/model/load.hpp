#pragma once
// Reads a topology file from disk.

#include "common/base/result.hpp"
#include "topology/model/topology.hpp"

namespace sealane::topology {

// Paths of secrets become absolute. kBadConfig lists every problem of the file.
[[nodiscard]] Result<Topology> load_topology(const std::string& file);
[[nodiscard]] Result<std::string> read_text_file(const std::string& file);

}  // namespace sealane::topology
