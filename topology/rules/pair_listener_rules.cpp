// What two clusters need in order to show themselves to clients as one.

#include "topology/model/name_sets.hpp"
#include "topology/model/pair.hpp"
#include "topology/rules/rule_functions.hpp"

#include <algorithm>

namespace sealane::topology {
namespace {

void judge_pair_side(Judgement& judgement, const PairSide& side) {
    const std::string where = "pair " + side.pair.name.value;
    const std::string& cluster = side.cluster.name.value;
    if (side.cluster.kind == ClusterKind::kKafka)
        judgement.find(
            side.mark(),
            where,
            "cluster " + cluster + " is Apache Kafka, which has no pair listener",
            "use a replica link instead"
        );
    for (const Broker& broker : side.cluster.brokers) {
        const std::string name = "broker " + cluster + "-" + std::to_string(broker.id);
        const bool is_last = side.index + 1 == side.pair.members().size();
        const std::int32_t limit =
            is_last ? INT32_MAX / 2 - side.node_id_offset() : kSecondClusterIdOffset;
        if (broker.id >= limit)
            judgement.find(
                broker.mark,
                where,
                name + " has an id that clients could not tell from another broker's",
                "use ids below " + std::to_string(limit)
            );
        if (side.pair.names && !is_dns_name(side.dns_name(broker)))
            judgement.find(
                side.pair.names->mark,
                where,
                name + " would be advertised as " + side.dns_name(broker) +
                    ", which is no DNS name",
                "use only letters, digits and '-' in the cluster's name"
            );
        const std::string listener = side.listener(broker).name.value;
        const auto has_that_name = [&listener](const Listener& own) {
            return own.name == listener;
        };
        if (std::ranges::any_of(broker.listeners, has_that_name))
            judgement.find(
                broker.mark,
                where,
                name + " has a listener named " + listener + ", as the pair's listener is",
                "rename the broker's listener"
            );
    }
}

}  // namespace

void judge_pair_clusters(Judgement& judgement) {
    const Topology& topology = judgement.topology();
    for (const PairSide& side : all_pair_sides(topology)) judge_pair_side(judgement, side);
    for (const Cluster& cluster : topology.clusters) {
        const std::vector<PairSide> sides = pair_sides_of(topology, cluster);
        for (const Broker& broker : cluster.brokers) {
            for (const Listener& listener : broker.pair_listeners) {
                const auto is_named = [&listener](const PairSide& side) {
                    return side.pair.name == listener.name.value;
                };
                if (std::ranges::any_of(sides, is_named)) continue;
                judgement.find(
                    listener.name.mark,
                    "broker " + cluster.name.value + "-" + std::to_string(broker.id),
                    "its cluster is in no pair '" + listener.name.value + "'",
                    "correct the name, or remove the entry"
                );
            }
        }
    }
}

void judge_pairs_without_acls(Judgement& judgement) {
    for (const PairSide& side : all_pair_sides(judgement.topology())) {
        if (side.pair.acls || !side.cluster.has_authorizer()) continue;
        judgement.find(
            side.mark(),
            "pair " + side.pair.name.value,
            "the ACLs of cluster " + side.cluster.name.value +
                " apply to its clients only while that cluster is the primary",
            "add acls: true to the pair"
        );
    }
}

void judge_topics_in_two_pairs(Judgement& judgement) {
    const std::vector<Pair>& pairs = judgement.topology().pairs;
    for (std::size_t later = 0; later < pairs.size(); ++later) {
        for (std::size_t earlier = 0; earlier < later; ++earlier) {
            const Pair& one = pairs[earlier];
            const Pair& other = pairs[later];
            const std::vector<Text> members = one.members();
            const auto shared = std::ranges::find_if(members, [&other](const Text& name) {
                return other.index_of(name.value).has_value();
            });
            if (shared == members.end()) continue;
            const auto topic = find_name({NameSet::of(one.topics), NameSet::of(other.topics)});
            if (!topic) continue;
            judgement.find(
                other.topics.mark,
                "pair " + other.name.value,
                "topics of " + shared->value + " such as '" + *topic + "' are in pair " +
                    one.name.value + " too",
                "narrow the topics of one of the two pairs"
            );
        }
    }
}

}  // namespace sealane::topology
