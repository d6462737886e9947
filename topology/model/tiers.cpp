#include "topology/model/tiers.hpp"

#include "common/config/relay_topics.hpp"

#include <set>

namespace sealane::topology {

bool relays_origins(const Topology& topology, const Link& link) {
    const auto is_sealane = [&topology](const Text& name) {
        const Cluster* const cluster = topology.find_cluster(name.value);
        return cluster != nullptr && cluster->kind == ClusterKind::kSealane;
    };
    if (link.kind != LinkKind::kAggregate || !is_sealane(link.from) || !is_sealane(link.to))
        return false;
    // The source, and the clusters whose logs it has copies of.
    std::set<std::string> holders;
    for (const Text& source : link.sources()) holders.insert(source.value);
    for (std::size_t known = 0; known != holders.size();) {
        known = holders.size();
        for (const Link& other : topology.links) {
            if (!holders.contains(other.to.value)) continue;
            if (other.kind == LinkKind::kAggregate && other.from.value != link.to.value)
                return true;
            if (other.kind == LinkKind::kReplica) holders.insert(other.from.value);
        }
    }
    return false;
}

bool makes_relay(const Link& link) {
    const auto& overrides = link.topic_policy.overrides;
    const auto setting = overrides.find(std::string(config::kRelayOnly));
    return setting != overrides.end() && setting->second == "true";
}

}  // namespace sealane::topology
