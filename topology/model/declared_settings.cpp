#include "topology/model/declared_settings.hpp"

#include "topology/model/name_sets.hpp"

namespace sealane::topology {
namespace {

// A site's first link decides its partitions in every region. The result is empty for that link.
std::string earlier_spreading_link(const Topology& topology, const Link& link) {
    if (link.partitions != config::PartitionPlacement::kSpread) return "";
    for (const Link& other : topology.links) {
        if (other.name.value == link.name.value) break;
        if (other.partitions == link.partitions && other.from.value == link.from.value &&
            find_name({source_topics(other), source_topics(link)}))
            return other.name.value;
    }
    return "";
}

}  // namespace

config::TopicPolicy policy_at_target(const Topology& topology, const Link& link) {
    config::TopicPolicy policy = link.topic_policy;
    if (link.kind != LinkKind::kAggregate) return policy;
    policy.spread_as = earlier_spreading_link(topology, link);
    const NameSet filled = target_topics(link);
    for (const Link& flow : link.per_target()) {
        const Cluster* const target = topology.find_cluster(flow.to.value);
        if (target == nullptr) continue;
        for (const WantedTopic& topic : target->topics) {
            const NameSet name = NameSet::just(topic.name.value);
            if (!may_overlap(filled, name) || !find_name({filled, name})) continue;
            if (topic.partitions > policy.partitions_of(topic.name.value))
                policy.declared_partitions[topic.name.value] = topic.partitions;
            if (policy.declared.contains(topic.name.value)) continue;
            for (const config::ReplicatedSetting& setting : config::kReplicatedSettings) {
                const auto value = topic.config.find(std::string(setting.name));
                if (value != topic.config.end()) policy.declared[topic.name.value].insert(*value);
            }
        }
    }
    return policy;
}

}  // namespace sealane::topology
