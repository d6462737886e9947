#pragma once
// The links that a status must ask in order to judge the records on some of them.

#include "topology/model/topology.hpp"

namespace sealane::topology {

// Adds the links back to the places where those records are written, and all paths from there.
// `links` may include backups in the form of links.
[[nodiscard]] std::set<std::string> related_links(
    const std::vector<Link>& links, std::set<std::string> names
);

// Its sources and targets, and its witness.
[[nodiscard]] std::set<std::string> ends_and_witness_of(const Link& link);

}  // namespace sealane::topology
