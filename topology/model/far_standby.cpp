#include "topology/model/far_standby.hpp"

#include "topology/model/name_sets.hpp"
#include "topology/model/reverse_link.hpp"

namespace sealane::topology {

const Link* reversed_far_link(const Topology& topology, const Link& link) {
    if (topology.pairs.empty() || !link.pair.empty()) return nullptr;
    const Link* const reverse = reverse_link(topology, link);
    return reverse != nullptr && is_far_link(*reverse) ? reverse : nullptr;
}

const Link* far_link_of(const Topology& topology, const Link& link) {
    return is_far_link(link) ? &link : reversed_far_link(topology, link);
}

const Pair* source_pair_of(const Topology& topology, const Link& link) {
    if (link.kind != LinkKind::kReplica || !link.pair.empty()) return nullptr;
    for (const Pair& pair : topology.pairs) {
        const auto has = [&pair](const Text& cluster) {
            return pair.clusters[0] == cluster.value || pair.clusters[1] == cluster.value;
        };
        if (has(link.from) && !has(link.to) && (!link.or_from || has(*link.or_from)) &&
            find_name({source_topics(link), NameSet::of(pair.topics)}))
            return &pair;
    }
    return nullptr;
}

void add_listed_link(Link link, const std::vector<Pair>& pairs, std::vector<Link>& links) {
    // The three clusters each have a salvage of their own, and the copy of a drill's probe topic
    // would outlast the drill.
    if (link.kind == LinkKind::kReplica && (link.or_from || link.or_to)) {
        link.topics.exclude.push_back({"salvage.*", link.topics.mark});
        for (const Pair& pair : pairs)
            if (pair.clusters[0] == (link.or_from ? link.from : link.to).value)
                link.topics.exclude.push_back({"drill." + pair.name.value + ".*", link.topics.mark}
                );
    }
    if (link.kind != LinkKind::kReplica || !link.or_to) return links.push_back(std::move(link));
    const std::string arrow = link.from.value + "->";
    const std::string prefix =
        link.name.value == arrow + link.to.value ? arrow : link.name.value + ".";
    for (Link& one : link.per_target()) {
        one.name.value = prefix + one.to.value;
        one.or_to.reset();
        links.push_back(std::move(one));
    }
}

}  // namespace sealane::topology
