#pragma once
// What the links of a layout with tiers must know about each other. See path_rules.cpp.

#include "topology/model/topology.hpp"

#include <map>
#include <set>

namespace sealane::topology {

struct SharedPaths {
    // For each link, the other links that deliver some of the same records into the same topic.
    std::map<std::string, std::set<std::string>> other_paths;
    // Those of them that are refill links. A refill link has no entry in either map.
    std::map<std::string, std::set<std::string>> refill_links;
};
[[nodiscard]] SharedPaths find_shared_paths(const Topology& topology);

}  // namespace sealane::topology
