// Whether the partitions of the sites fit the topics that aggregate them.

#include "common/base/text.hpp"
#include "topology/model/name_sets.hpp"
#include "topology/rules/rule_functions.hpp"

namespace sealane::topology {
namespace {

// The topics with a declared count at one end of a link, which may be a primary and its standby.
std::map<std::string, const WantedTopic*> counted_topics(
    const Topology& topology, const Text& first, const std::optional<Text>& second
) {
    std::map<std::string, const WantedTopic*> topics;
    for (const Text& name : {first, second.value_or(first)})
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
        const auto targets = counted_topics(topology, link.to, link.or_to);
        for (const auto& [name, topic] : counted_topics(topology, link.from, link.or_from)) {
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

// What decides the partitions of a groups link's topics at one of its ends.
struct SiblingPlacement {
    std::set<std::string> spread_sites;
    std::map<std::string, std::int32_t> counts;  // of the declared topics that they fill
    friend bool operator==(const SiblingPlacement&, const SiblingPlacement&) = default;
};

SiblingPlacement placement_at(const Topology& topology, const Link& groups, const Text& end) {
    SiblingPlacement placement;
    for (const Link& feed : topology.links) {
        if (feed.partitions != config::PartitionPlacement::kSpread || feed.to.value != end.value ||
            !find_name({target_topics(feed), source_topics(groups)}))
            continue;
        placement.spread_sites.insert(feed.from.value);
        for (const auto& [name, topic] : counted_topics(topology, feed.to, feed.or_to))
            if (!placement.counts.contains(name) && groups.topics.selects(name) &&
                find_name({target_topics(feed), NameSet::just(name)}))
                placement.counts[name] = topic->partitions;
    }
    return placement;
}

}  // namespace

void judge_partition_counts(Judgement& judgement) {
    judge_declared_counts(judgement);
    const Topology& topology = judgement.topology();
    for (const Link& link : topology.links) {
        if (link.kind != LinkKind::kGroups) continue;
        const SiblingPlacement source = placement_at(topology, link, link.from);
        if (source != placement_at(topology, link, link.to) ||
            (!source.spread_sites.empty() && source.counts.empty()))
            judgement.find(
                link.topics.mark,
                "link " + link.name.value,
                "its two clusters may spread a site over different partitions, so a group that "
                "moves would skip records",
                "give a site's links the same `partitions`, and declare the topics with equal "
                "counts at both clusters"
            );
    }
}

}  // namespace sealane::topology
