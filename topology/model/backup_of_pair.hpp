#pragma once
// A backup link from a pair stands for one link from each of its members.

#include "topology/model/topology.hpp"

#include <string>
#include <vector>

namespace sealane::topology {

// Every member can read the store of a pair, so it gets only what they all have anyway. "*"
// becomes the pair's patterns. Returns the other patterns that reach beyond the pair.
[[nodiscard]] std::vector<std::string> narrow_to_pair(Selection& topics, const Pair& pair);

// Adds the links, and their parts of the store.
void add_pair_backup(
    const BackupLink& whole, const Pair& pair, bool has_own_name, Topology& topology
);

}  // namespace sealane::topology
