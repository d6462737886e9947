#pragma once
// The strongly connected components of the graph of clusters and links.

#include "topology/model/topology.hpp"

#include <map>
#include <string>
#include <vector>

namespace sealane::topology {

// A number for each cluster that one of `flows` names. Two clusters have the same number exactly
// when links lead from each to the other, so a circle never leaves its group.
[[nodiscard]] std::map<std::string, std::size_t> circle_groups(const std::vector<Link>& flows);

}  // namespace sealane::topology
