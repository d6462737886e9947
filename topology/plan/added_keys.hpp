#pragma once
// The items of a mirror's list of added keys (common/config/added_keys.hpp).

#include "common/config/link_option_table.hpp"
#include "topology/model/topology.hpp"

namespace sealane::topology {

// The result is empty if the half at that side of `flow` has no such key.
[[nodiscard]] std::string added_keys_item(
    const Topology& topology, const Link& flow, config::LinkSide side
);

}  // namespace sealane::topology
