// Replica links between a pair and a third cluster.

#include "topology/model/far_standby.hpp"
#include "topology/model/name_sets.hpp"
#include "topology/rules/rule_functions.hpp"

namespace sealane::topology {
namespace {

// `topics` are those that the link has at `pair`, and `third` is its member at that end.
void judge_following(
    Judgement& judgement,
    const Link& link,
    const Pair& pair,
    const std::optional<ThirdMember>& third,
    const NameSet& topics
) {
    const std::string where = "link " + link.name.value;
    const std::string& far = pair.far->cluster.value;
    const std::string stays =
        "it does not follow pair " + pair.name.value + " to its far standby " + far;
    if (link.kind == LinkKind::kReplica)
        return judgement.find(
            link.from.mark,
            where,
            stays + ", because it is a replica link",
            "use an aggregate link, or accept that it stops when both near clusters are lost"
        );
    if (!third)
        return judgement.find(
            link.mark,
            where,
            stays + ", because " + far + " is at its other end too",
            "use another cluster as the far standby, or accept that the link stops there"
        );
    const Link& far_link = *judgement.topology().find_link(pair.far->link.value);
    // Each member has a salvage and probes of its own.
    const NameSet local{{"salvage.*", "drill." + pair.name.value + ".*"}, {}};
    if (const auto name = find_name({topics}, {source_topics(far_link), local}))
        judgement.find(
            link.topics.mark,
            where,
            stays + " with topics such as '" + *name + "', which link " + far_link.name.value +
                " does not replicate",
            "replicate them to " + far + " too, or give them a link of their own"
        );
}

}  // namespace

void judge_links_behind_far_standby(Judgement& judgement) {
    for (const Link& link : judgement.topology().links) {
        if (!link.far_pair.empty()) continue;
        const PairsAtEnds pairs = far_pairs_of(judgement.topology(), link);
        if (pairs.source != nullptr)
            judge_following(judgement, link, *pairs.source, link.third_from, source_topics(link));
        if (pairs.target != nullptr)
            judge_following(judgement, link, *pairs.target, link.third_to, target_topics(link));
    }
}

void judge_links_from_half_a_pair(Judgement& judgement) {
    for (const Link& link : judgement.topology().links) {
        const Pair* const pair = source_pair_of(judgement.topology(), link);
        if (pair == nullptr || link.or_from) continue;
        judgement.find(
            link.from.mark,
            "link " + link.name.value,
            "it reads only one cluster of pair " + pair->name.value + ", so it stops when " +
                link.from.value + " is lost, and " + link.to.value + " cannot switch over",
            link.into_kafka ? "use a Sealane cluster as the far standby"
                            : "write from: " + pair->name.value + " and name: \"" +
                                  link.name.value + "\"; nothing is copied again"
        );
    }
}

void judge_far_links(Judgement& judgement) {
    const Topology& topology = judgement.topology();
    for (const Link& link : topology.links) {
        const Link* const far = far_link_of(topology, link);
        if (far == nullptr) continue;
        const std::string where = "link " + link.name.value;
        if (link.lease)
            judgement.find(
                link.mark,
                where,
                "a link between a pair and its far standby has no lease",
                "remove on_isolation, lease and witness"
            );
        if (link.acls)
            judgement.find(
                link.acls_mark,
                where,
                "a link between a pair and its far standby replicates no ACLs",
                link.far_pair.empty()
                    ? "remove acls, and add far_standby: " + far->to.value + " to the pair"
                    : "remove acls; the far standby has the pair's own ACLs"
            );
    }
}

void judge_far_topics(Judgement& judgement) {
    const Topology& topology = judgement.topology();
    for (const Link& link : topology.links) {
        const Link* const far = far_link_of(topology, link);
        if (far == nullptr) continue;
        const std::string where = "link " + link.name.value;
        const Pair* const pair = source_pair_of(topology, *far);
        std::vector<NameSet> allowed;
        if (pair != nullptr)
            allowed.push_back(NameSet::of(far == &link ? pair->topics : far->topics));
        if (const auto name = find_name({source_topics(link)}, allowed))
            judgement.find(
                link.topics.mark,
                where,
                "topics such as '" + *name + "' are outside " +
                    (far == &link ? "the pair" : "link " + far->name.value),
                far == &link ? "replicate them with a link of their own"
                             : "name the pair under to, and give both links the same topics"
            );
    }
}

void judge_unnamed_far_standbys(Judgement& judgement) {
    const Topology& topology = judgement.topology();
    for (const Link& link : topology.links) {
        const Pair* const pair = is_far_link(link) ? source_pair_of(topology, link) : nullptr;
        // A pair has one far member. Further copies serve other purposes.
        if (pair == nullptr || pair->far) continue;
        const std::string& far = link.to.value;
        judgement.find(
            link.to.mark,
            "link " + link.name.value,
            "the applications of pair " + pair->name.value + " cannot follow to " + far +
                ", which has no pair listener" +
                (pair->client_domain ? ", and knows neither their certificates nor their ACLs" : ""
                ),
            "add far_standby: " + far + " to the pair; nothing is copied again"
        );
    }
}

void judge_links_of_far_members(Judgement& judgement) {
    const Topology& topology = judgement.topology();
    for (const Link& link : topology.links) {
        const Pair* const pair = topology.find_pair(link.far_pair);
        if (pair == nullptr) continue;
        const std::string where = "link " + link.name.value;
        const NameSet probes = NameSet::just("drill." + pair->name.value + ".*");
        const std::vector carried{source_topics(link), probes, NameSet::just("salvage.*")};
        const Link& within_pair = *topology.find_link(pair->links[0].value);
        if (const auto name = find_name({source_topics(within_pair)}, carried))
            judgement.find(
                link.topics.mark,
                where,
                "it leaves out topics of pair " + pair->name.value + ", such as '" + *name + "'",
                "give it the pair's topics"
            );
        if (const auto name = find_name({NameSet::of(pair->groups)}, {NameSet::of(link.groups)}))
            judgement.find(
                link.mark,
                where,
                "it leaves out groups of pair " + pair->name.value + ", such as '" + *name + "'",
                "give it the pair's groups"
            );
    }
}

}  // namespace sealane::topology
