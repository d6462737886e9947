#include "topology/judge/related_links.hpp"

#include "topology/model/name_sets.hpp"
#include "topology/model/tiers.hpp"

namespace sealane::topology {

std::set<std::string> related_links(const std::vector<Link>& links, std::set<std::string> names) {
    using ByCluster = std::map<std::string, std::vector<const Link*>>;
    ByCluster leaving;
    ByCluster closing;  // the links into a cluster whose topics refuse producers there
    std::vector<const Link*> found;
    for (const Link& link : links) {
        if (names.contains(link.name.value)) found.push_back(&link);
        for (const Text& source : link.sources()) leaving[source.value].push_back(&link);
        if (link.kind != LinkKind::kReplica && !makes_relay(link)) continue;
        for (const Text& target : link.targets()) closing[target.value].push_back(&link);
    }
    const auto add = [&](const std::vector<const Link*>& near,
                         NameSet (*topics_of)(const Link&),
                         const NameSet& topics) {
        for (const Link* link : near) {
            if (names.contains(link->name.value) || !share_names(topics_of(*link), topics))
                continue;
            names.insert(link->name.value);
            found.push_back(link);
        }
    };
    // `found` grows in both loops.
    for (std::size_t i = 0; i < found.size(); ++i)
        for (const Text& source : found[i]->sources())
            add(closing[source.value], target_topics, source_topics(*found[i]));
    for (std::size_t i = 0; i < found.size(); ++i) {
        const Link& link = *found[i];
        for (const Text& source : link.sources())
            add(leaving[source.value], source_topics, source_topics(link));
        add(leaving[link.to.value], source_topics, target_topics(link));
    }
    return names;
}

std::set<std::string> ends_and_witness_of(const Link& link) {
    std::set<std::string> names;
    for (const Text& source : link.sources()) names.insert(source.value);
    if (link.kind != LinkKind::kBackup)
        for (const Text& target : link.targets()) names.insert(target.value);
    if (link.witness) names.insert(link.witness->value);
    return names;
}

}  // namespace sealane::topology
