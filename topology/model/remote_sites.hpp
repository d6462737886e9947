#pragma once
// The sites that the operator's machine is not expected to reach at all times.

#include "topology/model/topology.hpp"

#include <algorithm>

namespace sealane::topology {

[[nodiscard]] inline bool is_behind_nat(const Topology& topology, std::string_view cluster) {
    return std::ranges::any_of(topology.links, [cluster](const Link& link) {
        return link.dial == config::Dial::kSource && link.from == cluster;
    });
}

[[nodiscard]] inline bool is_intermittent(const Topology& topology, std::string_view cluster) {
    const Cluster* const found = topology.find_cluster(cluster);
    return found != nullptr && found->intermittent;
}

[[nodiscard]] inline bool is_remote_site(const Topology& topology, std::string_view cluster) {
    return is_intermittent(topology, cluster) || is_behind_nat(topology, cluster);
}

}  // namespace sealane::topology
