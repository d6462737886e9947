#include "topology/plan/topic_placement.hpp"

#include <algorithm>
#include <utility>

namespace sealane::topology {
namespace {

bool lists_topic(const Cluster* cluster, const std::string& topic) {
    return cluster != nullptr && std::ranges::any_of(cluster->topics, [&topic](const auto& one) {
               return one.name == topic;
           });
}

struct OtherPrimary {
    const Link* link = nullptr;  // null: the topic stays where it is listed
    std::optional<std::string> cluster;
};

std::optional<std::string> primary_of_link(const LinkPrimaries& primaries, const Link& link) {
    const auto known = primaries.find(link.name.value);
    return known == primaries.end() ? link.from.value : known->second;
}

// Empty unless the far standby of the topic's pair writes it, or lists it.
std::optional<OtherPrimary> primary_by_far_link(
    const Topology& topology,
    const LinkPrimaries& primaries,
    const std::string& cluster,
    const std::string& topic
) {
    for (const Pair& pair : topology.pairs) {
        if (!pair.far || !pair.index_of(cluster)) continue;
        const Link* const outward = topology.find_link(pair.far->link.value);
        if (!outward->topics.selects(topic)) continue;
        const std::string& far = pair.far->cluster.value;
        if (primary_of_link(primaries, *outward) == far)
            return cluster == far ? OtherPrimary{} : OtherPrimary{outward, far};
        if (cluster != far) continue;
        const auto near = primary_of_link(primaries, *topology.find_link(pair.links[0].value));
        const Text& back = pair.far->failback_links.at(near == pair.clusters[1].value ? 1 : 0);
        return OtherPrimary{topology.find_link(back.value), near};
    }
    return std::nullopt;
}

// Only the first link to each other cluster counts. Two new clusters both look like the primary,
// and a topic that both list must be created at one of them only.
OtherPrimary other_primary(
    const Topology& topology,
    const LinkPrimaries& primaries,
    const std::string& cluster,
    const std::string& topic
) {
    if (auto found = primary_by_far_link(topology, primaries, cluster, topic)) return *found;
    std::set<std::string> asked;
    for (const Link& link : topology.links) {
        if (link.kind != LinkKind::kReplica || !link.far_pair.empty() ||
            !link.topics.selects(topic))
            continue;
        const bool leaves = link.from == cluster;
        const std::string& other = leaves ? link.to.value : link.from.value;
        const bool arrives = link.to == cluster && lists_topic(topology.find_cluster(other), topic);
        if ((!leaves && !arrives) || !asked.insert(other).second) continue;
        const std::optional<std::string> primary = primary_of_link(primaries, link);
        if (primary != cluster) return {&link, primary};
    }
    return {};
}

void adopt_topic(WantedTopic topic, const Link& link, const Cluster& primary, PlacedTopics& there) {
    if (!there.adopted.insert(topic.name.value).second) return;
    for (const auto& [key, value] : topic.config) {
        if (link.to != primary.name.value || link.topic_policy.follows(key)) continue;
        there.local_settings[topic.name.value].push_back(key);
        there.notes.push_back(
            "topic " + topic.name.value + " keeps its own " + key + " here: link " +
            link.name.value + " does not replicate it"
        );
    }
    if (std::cmp_greater(topic.replication_factor, primary.brokers.size())) {
        there.notes.push_back(
            "topic " + topic.name.value +
            " has the default replication factor here: " + primary.name.value + " has fewer than " +
            std::to_string(topic.replication_factor) + " brokers"
        );
        topic.replication_factor = -1;
    }
    there.topics.push_back(std::move(topic));
}

}  // namespace

std::map<std::string, PlacedTopics> place_topics(
    const Topology& topology, const LinkPrimaries& primaries
) {
    std::map<std::string, PlacedTopics> placed;
    for (const Cluster& cluster : topology.clusters) {
        const std::string& name = cluster.name.value;
        PlacedTopics& here = placed[name];
        for (const WantedTopic& topic : cluster.topics) {
            const OtherPrimary other = other_primary(topology, primaries, name, topic.name.value);
            if (other.link == nullptr) {
                here.topics.push_back(topic);
                continue;
            }
            const std::string subject = "topic " + topic.name.value;
            const std::string& link = other.link->name.value;
            if (!other.cluster) {
                here.undecided.push_back(
                    subject + ": link " + link + " has no primary now; rerun when its switchover " +
                    "or failover has ended"
                );
                continue;
            }
            const Cluster* primary = topology.find_cluster(*other.cluster);
            const bool has_own = lists_topic(primary, topic.name.value);
            here.notes.push_back(
                subject + (has_own ? " follows its entry under " : " is applied at ") +
                *other.cluster + ", the current primary of link " + link
            );
            if (!has_own) adopt_topic(topic, *other.link, *primary, placed[*other.cluster]);
        }
    }
    return placed;
}

std::optional<std::string> cluster_of_setting(
    const Topology& topology,
    const LinkPrimaries& primaries,
    const std::string& cluster,
    const std::string& topic,
    const std::string& key
) {
    const OtherPrimary other = other_primary(topology, primaries, cluster, topic);
    if (other.link == nullptr || !other.link->topic_policy.follows(key)) return cluster;
    return other.cluster;
}

}  // namespace sealane::topology
