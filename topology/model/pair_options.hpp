#pragma once
// A pair's `options` are options of all of its members.

#include "topology/model/topology.hpp"

#include <algorithm>

namespace sealane::topology {

// `reader` is the pair's config::ObjectReader, which takes the conflicts.
void add_pair_options(
    auto& reader, const Pair& pair, const std::vector<BrokerOption>& options, Topology& topology
) {
    for (Cluster& cluster : topology.clusters) {
        if (!pair.index_of(cluster.name.value)) continue;
        for (const BrokerOption& option : options) {
            const auto own =
                std::ranges::find_if(cluster.options, [&option](const BrokerOption& one) {
                    return one.key.value == option.key.value;
                });
            if (own == cluster.options.end()) {
                cluster.options.push_back(option);
            } else if (own->value != option.value) {
                reader.wrong(
                    "options",
                    option.key.value + " is already " + own->value + " in cluster " +
                        cluster.name.value,
                    "remove it from the options of that cluster or of its other pairs"
                );
            }
        }
    }
}

}  // namespace sealane::topology
