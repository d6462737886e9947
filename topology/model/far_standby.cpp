#include "topology/model/far_standby.hpp"

#include "topology/model/name_sets.hpp"
#include "topology/model/reverse_link.hpp"

#include <algorithm>

namespace sealane::topology {

namespace {

void exclude_probes(Link& link, const Pair& pair) {
    link.topics.exclude.push_back({excluded_probes(pair), link.topics.mark});
}

// A link to or from the pair's far standby, with those of the pair's options that are about the
// topics and not about the line.
Link member_link(const Pair& pair, const Topology& topology) {
    const Link& inner = *topology.find_link(pair.links[0].value);
    Link link;
    link.mark = pair.far->cluster.mark;
    link.topics = pair.topics;
    link.groups = pair.groups;
    link.topic_policy = inner.topic_policy;
    link.topic_config_mark = inner.topic_config_mark;
    link.replication_factor_mark = inner.replication_factor_mark;
    link.schemas = inner.schemas;
    link.schemas_mark = inner.schemas_mark;
    link.detection = inner.detection;
    return link;
}

const Pair* far_pair_of(
    const Topology& topology,
    const Text& one,
    const std::optional<Text>& other,
    const NameSet& topics
) {
    for (const Pair& pair : topology.pairs) {
        const auto is_near = [&pair](const Text& cluster) {
            return pair.index_of(cluster.value).value_or(kFarMember) != kFarMember;
        };
        if (pair.far && other && is_near(one) && is_near(*other) &&
            find_name({topics, NameSet::of(pair.topics)}))
            return &pair;
    }
    return nullptr;
}

}  // namespace

std::string excluded_probes(const Pair& pair) {
    return "drill." + pair.name.value + (pair.far ? ".?????????????" : ".*");
}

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
    if (link.kind == LinkKind::kReplica && (link.or_from || link.or_to)) {
        // The three clusters each have a salvage of their own.
        link.topics.exclude.push_back({"salvage.*", link.topics.mark});
        for (const Pair& pair : pairs)
            if (pair.clusters[0] == (link.or_from ? link.from : link.to).value)
                exclude_probes(link, pair);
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

void add_far_links(Pair& pair, const Topology& topology, std::vector<Link>& listed) {
    if (!pair.far) return;
    const auto adopt = [&](const Text& from, std::optional<Text> or_from, const Text& to) {
        const auto is_it = [&](const Link& one) {
            return one.kind == LinkKind::kReplica && one.from == from.value && one.to == to.value &&
                   one.or_from.has_value() == or_from.has_value() &&
                   find_name({source_topics(one), NameSet::of(pair.topics)});
        };
        auto found = std::ranges::find_if(listed, is_it);
        if (found == listed.end()) {
            Link link = member_link(pair, topology);
            link.name = {from.value + "->" + to.value, link.mark};
            link.from = {from.value, link.mark};
            link.or_from = or_from;
            link.to = {to.value, link.mark};
            link.topics.exclude.push_back({"salvage.*", link.topics.mark});
            exclude_probes(link, pair);
            found = listed.insert(listed.end(), std::move(link));
        }
        found->far_pair = pair.name.value;
        return found->name;
    };
    FarStandby& far = *pair.far;
    far.link = adopt(pair.clusters[0], pair.clusters[1], far.cluster);
    for (const std::size_t side : {0U, 1U})
        far.failback_links.at(side) = adopt(far.cluster, std::nullopt, pair.clusters.at(side));
}

std::vector<std::string> far_link_names(
    const Topology& topology, const std::optional<ThirdMember>& third
) {
    if (!third) return {};
    const FarStandby& far = *topology.find_pair(third->pair)->far;
    return {far.link.value, far.failback_links[0].value, far.failback_links[1].value};
}

PairsAtEnds far_pairs_of(const Topology& topology, const Link& link) {
    if (!link.or_from && !link.or_to) return {};
    return {
        far_pair_of(topology, link.from, link.or_from, source_topics(link)),
        far_pair_of(topology, link.to, link.or_to, target_topics(link))
    };
}

void add_third_members(const Topology& topology, Link& link) {
    if (link.kind != LinkKind::kAggregate) return;
    const auto third_of = [](const Pair* pair, const Text& end, const std::vector<Text>& across) {
        const bool follows =
            pair != nullptr &&
            std::ranges::count(across, pair->far->cluster.value, &Text::value) == 0;
        return follows ? std::optional(
                             ThirdMember{{pair->far->cluster.value, end.mark}, pair->name.value}
                         )
                       : std::nullopt;
    };
    const PairsAtEnds pairs = far_pairs_of(topology, link);
    link.third_to = third_of(pairs.target, link.to, link.sources());
    link.third_from = third_of(pairs.source, link.from, link.targets());
}

}  // namespace sealane::topology
