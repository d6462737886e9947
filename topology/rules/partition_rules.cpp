// Whether the partitions of the sites fit the topics that aggregate them.

#include "common/base/text.hpp"
#include "topology/model/declared_settings.hpp"
#include "topology/model/name_sets.hpp"
#include "topology/rules/rule_functions.hpp"

namespace sealane::topology {
namespace {

// The topics with a declared count at one end of a link, which may be the members of a pair.
std::map<std::string, const WantedTopic*> counted_topics(
    const Topology& topology, const std::vector<Text>& members
) {
    std::map<std::string, const WantedTopic*> topics;
    for (const Text& name : members)
        if (const Cluster* const cluster = topology.find_cluster(name.value))
            for (const WantedTopic& topic : cluster->topics)
                if (topic.partitions > 0) topics.emplace(topic.name.value, &topic);
    return topics;
}

void judge_declared_counts(Judgement& judgement) {
    const Topology& topology = judgement.topology();
    // By target cluster and topic: the count of its first compacted source.
    std::map<std::pair<std::string, std::string>, std::int32_t> compacted;
    for (const Link& link : topology.links) {
        if (link.kind != LinkKind::kAggregate) continue;
        const auto targets = counted_topics(topology, link.targets());
        for (const auto& [name, topic] : counted_topics(topology, link.sources())) {
            if (!link.topics.selects(name)) continue;
            const std::string target = link.naming().target_of(name);
            const std::string has = concat("'", name, "' has ", topic->partitions, " partitions");
            if (targets.contains(target) && targets.at(target)->partitions < topic->partitions)
                judgement.find(
                    link.topics.mark,
                    "link " + link.name.value,
                    concat(has, ", and only the ", targets.at(target)->partitions, " that ") +
                        link.to.value + " declares are replicated",
                    "declare at least as many there"
                );
            const auto policy = topic->config.find("cleanup.policy");
            if (policy == topic->config.end() || !policy->second.contains("compact")) continue;
            const std::int32_t other =
                compacted.try_emplace({link.to.value, target}, topic->partitions).first->second;
            if (other != topic->partitions)
                judgement.find(
                    link.topics.mark,
                    "link " + link.name.value,
                    concat(has, " here and ", other, " at another source of ", link.to.value) +
                        ", so equal keys do not meet, and compaction keeps deleted keys",
                    "give all sites the same count, or each its own keys"
                );
        }
    }
}

// Returns a link that needs each site in the same partitions after the feed's target was rebuilt,
// or null.
const Link* link_relying_on_placement(const Topology& topology, const Link& feed) {
    const auto is_fed = [&feed](const Text& cluster) {
        return std::ranges::count(feed.targets(), cluster.value, &Text::value) > 0;
    };
    for (const Link& link : topology.links)
        if (link.kind == LinkKind::kAggregate && is_fed(link.from) &&
            find_name({target_topics(feed), source_topics(link)}))
            return &link;
    return nullptr;
}

void judge_declared_spread(Judgement& judgement, const Link& link) {
    for (const auto& [name, topic] : counted_topics(judgement.topology(), link.targets()))
        if (topic->partitions < link.spread_over &&
            find_name({target_topics(link), NameSet::just(name)}))
            judgement.find(
                link.mark,
                "link " + link.name.value,
                concat("it spreads over ", link.spread_over, " partitions, and ", link.to.value) +
                    concat(" declares only ", topic->partitions, " for '", name, "'"),
                "declare at least as many there, or lower `spread_over`"
            );
}

}  // namespace

void judge_partition_counts(Judgement& judgement) {
    judge_declared_counts(judgement);
    for (const Link& link : judgement.topology().links)
        if (link.spread_over > 0) judge_declared_spread(judgement, link);
}

void judge_unstable_spread(Judgement& judgement) {
    const Topology& topology = judgement.topology();
    for (const Link& link : topology.links) {
        if (link.partitions != config::PartitionPlacement::kSpread || link.spread_over > 0)
            continue;
        if (const Link* const relying = link_relying_on_placement(topology, link))
            judgement.find(
                link.mark,
                "link " + link.name.value,
                "if " + link.to.value +
                    " is rebuilt after its topic has grown, the site gets other partitions, and "
                    "link " +
                    relying->name.value + " stops when it reaches them",
                "set `spread_over` to the partition count with which the link began"
            );
    }
}

}  // namespace sealane::topology
