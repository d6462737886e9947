#pragma once
// Which groups belong to a link, in the form that groups_of_topics() takes.

#include "common/link/groups_of_topics.hpp"
#include "topology/model/topology.hpp"

namespace sealane::topology {

// The link must outlive the result.
[[nodiscard]] inline client::GroupTest is_group_of(const Link& link) {
    return [&link](const std::string& group) { return link.groups.selects(group); };
}

}  // namespace sealane::topology
