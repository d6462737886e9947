// Clusters that hold the same topics and take turns in writing them, and links that read from them.

#include "topology/model/far_standby.hpp"
#include "topology/model/name_sets.hpp"
#include "topology/model/patterns_text.hpp"
#include "topology/model/reverse_link.hpp"
#include "topology/rules/rule_functions.hpp"

#include <algorithm>
#include <map>
#include <set>

namespace sealane::topology {
namespace {

bool share_a_target(const Link& one, const Link& other) {
    return std::ranges::any_of(one.targets(), [&other](const Text& cluster) {
        return std::ranges::count(other.targets(), cluster.value, &Text::value) > 0;
    });
}

// A pair defines its own replica links, so its topics are what has to change. `partial` is the link
// that already replicates some of the topics, if there is one.
std::optional<std::string> wider_pair_remedy(
    const Topology& topology, const std::string& one, const std::string& other, const Link* partial
) {
    for (const Pair& pair : topology.pairs) {
        if (partial != nullptr && partial->pair != pair.name.value) continue;
        if (std::ranges::count(pair.clusters, one, &Text::value) > 0 &&
            std::ranges::count(pair.clusters, other, &Text::value) > 0)
            return "add them to the topics of pair " + pair.name.value +
                   ", and to any crossings between its clusters";
    }
    return std::nullopt;
}

void judge_target_pair(Judgement& judgement, const Link& link) {
    const Topology& topology = judgement.topology();
    const std::string where = "link " + link.name.value;
    const std::string& primary = link.to.value;
    const std::string& standby = link.or_to->value;
    for (const Text& name : {link.to, *link.or_to}) {
        const Cluster* cluster = topology.find_cluster(name.value);
        if (cluster == nullptr) return;  // another rule's
        if (cluster->kind != ClusterKind::kKafka) continue;
        judgement.find(
            name.mark,
            where,
            "cluster " + name.value + " is Apache Kafka, which keeps no origins to resume from",
            "name one cluster under to"
        );
        return;
    }
    const Link* forward = nullptr;
    for (const Link* replica : replicas_of_targets(topology, link))
        if (forward == nullptr && replica->from == primary) forward = replica;
    std::vector<NameSet> replicated;
    if (forward != nullptr) replicated.push_back(source_topics(*forward));
    const auto missing = find_name({target_topics(link)}, replicated);
    if (!missing) return;
    judgement.find(
        link.or_to->mark,
        where,
        forward == nullptr ? "no replica link from " + primary + " to " + standby +
                                 " replicates topics such as '" + *missing + "'"
                           : "link " + forward->name.value + " replicates some of its topics to " +
                                 standby + ", but not those such as '" + *missing + "'",
        forward != nullptr && forward->pair.empty()
            ? "let that link replicate all of them, or split this link"
            : wider_pair_remedy(topology, primary, standby, forward)
                  .value_or("add one, and name the primary first")
    );
}

// A topic that both links carry into one, from the two sides of a replica link.
std::optional<std::string> carried_twice(
    const Topology& topology, const Link& earlier, const Link& later
) {
    const bool aggregates =
        earlier.kind == LinkKind::kAggregate && later.kind == LinkKind::kAggregate;
    // One that reads from both sides already shares a source with the other: another rule's.
    const bool one_side_each = !earlier.or_from && !later.or_from;
    if (!aggregates || !one_side_each || !share_a_target(earlier, later)) return std::nullopt;
    if (!find_name({target_topics(earlier), target_topics(later)})) return std::nullopt;
    Link both = earlier;
    both.or_from = later.from;
    for (const Link* replica : topology.pair_links(both)) {
        auto name =
            find_name({source_topics(earlier), source_topics(later), source_topics(*replica)});
        if (name) return name;
    }
    return std::nullopt;
}

}  // namespace

void judge_split_pairs(Judgement& judgement) {
    const Topology& topology = judgement.topology();
    const std::vector<Link>& links = topology.links;
    std::map<std::string_view, std::set<std::string_view>> replicas;  // in either direction
    for (const Link& link : links) {
        if (link.kind != LinkKind::kReplica) continue;
        replicas[link.from.value].insert(link.to.value);
        replicas[link.to.value].insert(link.from.value);
    }
    std::map<std::string_view, std::vector<std::size_t>> from_replicas_of;
    for (std::size_t later = 0; later < links.size(); ++later) {
        if (links[later].kind != LinkKind::kAggregate) continue;
        for (const std::size_t earlier : from_replicas_of[links[later].from.value]) {
            const auto name = carried_twice(topology, links[earlier], links[later]);
            if (!name) continue;
            const std::string& one = links[earlier].from.value;
            const std::string& other = links[later].from.value;
            judgement.find(
                links[later].from.mark,
                "link " + links[later].name.value,
                "topics such as '" + *name + "' reach " + links[later].to.value + " twice: " + one +
                    " and " + other + " hold the same records, and link " +
                    links[earlier].name.value + " replicates them too",
                "keep one of the two links, with from: [" + one + ", " + other + "]"
            );
        }
        for (const std::string_view replica : replicas[links[later].from.value])
            from_replicas_of[replica].push_back(later);
    }
}

void judge_reverse_links(Judgement& judgement) {
    const Topology& topology = judgement.topology();
    // Apache Kafka cannot be a standby, and other rules report unknown clusters.
    const auto is_sealane = [&topology](const Text& name) {
        const Cluster* cluster = topology.find_cluster(name.value);
        return cluster != nullptr && cluster->kind == ClusterKind::kSealane;
    };
    for (const Link& link : topology.links) {
        const Pair* const pair = link.or_from ? source_pair_of(topology, link) : nullptr;
        const std::string& from = pair != nullptr ? pair->name.value : link.from.value;
        const std::string& to = link.to.value;
        if (link.kind != LinkKind::kReplica || from == to) continue;
        if (!is_sealane(link.from) || !is_sealane(link.to)) continue;
        const Link* reverse = reverse_link(topology, link);
        std::vector<NameSet> covered;
        if (reverse != nullptr) covered.push_back(source_topics(*reverse));
        const auto missing = find_name({source_topics(link)}, covered);
        if (!missing) continue;
        judgement.find(
            link.mark,
            "link " + link.name.value,
            reverse == nullptr ? "it has no reverse link, so " + from + " cannot follow " + to +
                                     " after a failover"
                               : "its reverse link " + reverse->name.value +
                                     " does not cover topics such as '" + *missing + "'",
            reverse == nullptr
                ? "add a replica link from " + to + " to " + from + " with the same topics"
                : "give both links the same topics, so line " +
                      std::to_string(reverse->topics.mark.line) +
                      " needs topics: " + patterns_text(source_topics(link))
        );
    }
}

void judge_pairs(Judgement& judgement) {
    const Topology& topology = judgement.topology();
    for (const Link& link : topology.links) {
        if (link.or_to) judge_target_pair(judgement, link);
        if (!link.or_from || topology.find_cluster(link.or_from->value) == nullptr) continue;
        std::vector<NameSet> held;
        for (const Link* replica : topology.pair_links(link))
            held.push_back(source_topics(*replica));
        for (const std::string& cluster : {link.from.value, link.or_from->value, link.to.value}) {
            const Cluster* known = topology.find_cluster(cluster);
            if (known == nullptr || known->kind != ClusterKind::kKafka) continue;
            judgement.find(
                link.from.mark,
                "link " + link.name.value,
                "cluster " + cluster +
                    " is Apache Kafka, which cannot report where the link should resume",
                "name one cluster under from"
            );
        }
        const auto missing = find_name({source_topics(link)}, held);
        if (!missing) continue;
        judgement.find(
            link.or_from->mark,
            "link " + link.name.value,
            "no replica link between " + link.from.value + " and " + link.or_from->value +
                " replicates topics such as '" + *missing + "'",
            wider_pair_remedy(topology, link.from.value, link.or_from->value, nullptr)
                .value_or("add one, or narrow the link's topics")
        );
    }
}

}  // namespace sealane::topology
