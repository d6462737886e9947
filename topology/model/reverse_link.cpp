#include "topology/model/reverse_link.hpp"

#include "topology/model/name_sets.hpp"

namespace sealane::topology {

const Link* reverse_link(const Topology& topology, const Link& link) {
    if (link.kind != LinkKind::kReplica) return nullptr;
    const NameSet topics = source_topics(link);
    const Link* partial = nullptr;
    for (const Link& other : topology.links) {
        const bool leads_back =
            other.kind == LinkKind::kReplica && other.to == link.from.value &&
            (other.from == link.to.value || (other.or_from && *other.or_from == link.to.value));
        if (!leads_back || !find_name({topics, source_topics(other)})) continue;
        if (!find_name({topics}, {source_topics(other)})) return &other;
        if (partial == nullptr) partial = &other;
    }
    return partial;
}

const Link& forward_link(const Topology& topology, const Link& link) {
    const Link* const reverse = reverse_link(topology, link);
    return reverse != nullptr && reverse < &link ? *reverse : link;
}

}  // namespace sealane::topology
