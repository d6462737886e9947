// Whether two aggregates of the same sites can replace each other for a consumer.

#include "topology/model/groups_of_pair.hpp"
#include "topology/model/name_sets.hpp"
#include "topology/rules/rule_functions.hpp"
#include "topology/rules/shared_paths.hpp"

#include <algorithm>

namespace sealane::topology {
namespace {

// The clusters whose records may reach these topics of `cluster`, each with whether it is a site,
// which no link fills.
std::map<std::string, bool> upstream_clusters(
    const std::vector<Link>& flows, const std::string& cluster, NameSet topics
) {
    std::map<std::string, bool> found{{cluster, true}};
    std::vector<std::pair<std::string, NameSet>> open{{cluster, std::move(topics)}};
    while (!open.empty()) {
        const auto [name, wanted] = std::move(open.back());
        open.pop_back();
        for (const Link& flow : flows) {
            if (flow.to.value != name || !find_name({target_topics(flow), wanted})) continue;
            found[name] = false;
            if (found.emplace(flow.from.value, true).second)
                open.emplace_back(flow.from.value, source_topics(flow));
        }
    }
    return found;
}

bool declares_compaction(const std::map<std::string, std::string>& settings) {
    const auto policy = settings.find("cleanup.policy");
    return policy != settings.end() && policy->second.contains("compact");
}

// The link's target topics that the file declares as compacted at either end.
std::set<std::string> compacted_targets(const Topology& topology, const Link& link) {
    std::set<std::string> names;
    const Cluster* const source = topology.find_cluster(link.from.value);
    const Cluster* const target = topology.find_cluster(link.to.value);
    if (source == nullptr || target == nullptr) return names;
    const auto& overrides = link.topic_policy.overrides;
    for (const WantedTopic& topic : source->topics)
        if (declares_compaction(overrides.contains("cleanup.policy") ? overrides : topic.config) &&
            link.topics.selects(topic.name.value))
            names.insert(link.naming().target_of(topic.name.value));
    for (const WantedTopic& topic : target->topics)
        if (declares_compaction(topic.config) &&
            find_name({target_topics(link), NameSet::just(topic.name.value)}))
            names.insert(topic.name.value);
    return names;
}

}  // namespace

void judge_groups_link_ends(Judgement& judgement) {
    for (const Link& link : judgement.topology().links) {
        if (link.kind != LinkKind::kGroups) continue;
        for (const Text& end : {link.from, link.to})
            if (const Cluster* const cluster = judgement.topology().find_cluster(end.value);
                cluster != nullptr && cluster->kind == ClusterKind::kKafka)
                judgement.find(
                    end.mark,
                    "link " + link.name.value,
                    end.value + " is Apache Kafka, which does not store the origins of records",
                    "remove the link"
                );
    }
}

void judge_groups_of_pairs(Judgement& judgement) {
    for (const Link& link : judgement.topology().links)
        for (const Text& why : unmoved_pair_groups(judgement.topology(), link))
            judgement.find(why.mark, "link " + link.name.value, why.value, kUnmovedGroupsRemedy);
}

void judge_sibling_sources(Judgement& judgement) {
    for (const Link& link : judgement.topology().links) {
        if (link.kind != LinkKind::kGroups) continue;
        const std::vector<Link> flows = judgement.topology().flows();
        const auto compare = [&](const std::string& one, const std::string& other) {
            const auto reach_other = upstream_clusters(flows, other, source_topics(link));
            for (const auto& [name, is_site] : upstream_clusters(flows, one, source_topics(link)))
                if (is_site && !reach_other.contains(name))
                    return judgement.find(
                        link.topics.mark,
                        "link " + link.name.value,
                        "the records of " + name + " do not reach these topics at " + other,
                        "link every site to both clusters, with the same topic names"
                    );
        };
        compare(link.from.value, link.to.value);
        compare(link.to.value, link.from.value);
    }
}

void judge_refill_links(Judgement& judgement) {
    const auto& links = judgement.topology().links;
    if (std::ranges::none_of(links, &Link::refill)) return;
    std::set<std::string> awaited;
    const SharedPaths shared = find_shared_paths(judgement.topology());
    for (const auto& [waiting, refills] : shared.refill_links)
        awaited.insert(refills.begin(), refills.end());
    for (const Link& link : links) {
        if (!link.refill) continue;
        const auto refuse = [&](const std::string& what, const char* remedy) {
            judgement.find(link.mark, "link " + link.name.value, what, remedy);
        };
        if (link.kind != LinkKind::kAggregate || link.begin != "earliest")
            refuse(
                "only an aggregate link that begins at the earliest record can refill a region",
                "set `kind: aggregate`, and remove `begin`"
            );
        else if (!awaited.contains(link.name.value))
            refuse(
                "no other link into " + link.to.value + " delivers the same records as this one",
                "name a region of the same sites, and keep its topic names; or remove `refill`"
            );
    }
}

// A single aggregate has one order, and so no second value to differ from.
void judge_merged_compaction(Judgement& judgement) {
    // By topic and target.
    std::map<std::string, std::map<std::string, std::set<std::string>>> sources;
    std::set<std::string> reported;
    for (const Link& link : judgement.topology().links) {
        if (link.kind != LinkKind::kAggregate) continue;
        for (const std::string& topic : compacted_targets(judgement.topology(), link)) {
            sources[topic][link.to.value].insert(link.from.value);
            const auto merges = [&link](const auto& target) {
                return target.second.size() > 1 && target.second.contains(link.from.value);
            };
            if (std::ranges::count_if(sources[topic], merges) > 1 && reported.insert(topic).second)
                judgement.find(
                    link.topics.mark,
                    "link " + link.name.value,
                    "the compacted topic '" + topic +
                        "' merges several sites, so a key that two of them write can end with a "
                        "different value in each aggregate",
                    "give each site its own keys, or its own prefix in target_topic"
                );
        }
    }
}

}  // namespace sealane::topology
