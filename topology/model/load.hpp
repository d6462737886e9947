#pragma once
// Reads a topology file from disk.

#include "common/base/result.hpp"
#include "common/config/text_file.hpp"
#include "topology/model/topology.hpp"

namespace sealane::topology {

// Paths of secrets become absolute. kBadConfig lists every problem of the file.
[[nodiscard]] Result<Topology> load_topology(const std::string& file);
using config::read_text_file;

}  // namespace sealane::topology
