#pragma once
// A target keeps whichever copy of a record arrives first, so all paths must transform it alike.

#include "topology/model/name_sets.hpp"

namespace sealane::topology {

// Returns a topic that is in all of `topics`, and that meets different record rules or hash keys on
// the two paths. Both paths begin at the cluster that has the topics.
[[nodiscard]] std::optional<std::string> topic_with_unequal_rules(
    const Topology& topology,
    const std::vector<const Link*>& one,
    const std::vector<const Link*>& other,
    const std::vector<NameSet>& topics
);

}  // namespace sealane::topology
