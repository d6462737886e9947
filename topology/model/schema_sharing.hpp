#pragma once
// How the schemas of a link's records reach its target, apart from their translation.

#include "topology/model/name_sets.hpp"

#include <algorithm>

namespace sealane::topology {

// Whether the target's mirror needs the source's schemas to check untranslated IDs, and may see
// those of all topics of the link.
[[nodiscard]] inline bool shares_schemas(const Topology& topology, const Link& link) {
    const Cluster* const source = topology.find_cluster(link.from.value);
    const Cluster* const target = topology.find_cluster(link.to.value);
    if (source == nullptr || target == nullptr || !source->schema_registry ||
        !target->schema_registry || source->schema_registry->url == target->schema_registry->url)
        return false;
    // The schemas of translated values are sent anyway, and digests suffice for the rest.
    if (link.schemas.detects ||
        !find_name({source_topics(link)}, {NameSet{link.schemas.values, {}}}))
        return false;
    if (source->domain.value == target->domain.value) return true;
    std::vector<NameSet> permitted;
    for (const Crossing& crossing : topology.crossings)
        if (crossing.schemas && crossing.from.value == source->domain.value &&
            crossing.to.value == target->domain.value)
            permitted.push_back(NameSet::of(crossing.topics));
    return !find_name({source_topics(link)}, permitted);
}

// Whether a replica link copies the topic of the source's registry to this link's target.
// `registry_topic` is empty if the source has none.
[[nodiscard]] inline bool replicates_registry(
    const Topology& topology, const Link& link, const std::string& registry_topic
) {
    return !registry_topic.empty() && std::ranges::any_of(topology.links, [&](const Link& one) {
        return one.kind == LinkKind::kReplica && one.from.value == link.from.value &&
               one.to.value == link.to.value && one.topics.selects(registry_topic);
    });
}

}  // namespace sealane::topology
