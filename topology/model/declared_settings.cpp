#include "topology/model/declared_settings.hpp"

#include "topology/model/name_sets.hpp"

namespace sealane::topology {

config::TopicPolicy policy_at_target(const Topology& topology, const Link& link) {
    config::TopicPolicy policy = link.topic_policy;
    if (link.kind != LinkKind::kAggregate) return policy;
    const NameSet filled = target_topics(link);
    for (const Link& flow : link.per_target()) {
        const Cluster* const target = topology.find_cluster(flow.to.value);
        if (target == nullptr) continue;
        for (const WantedTopic& topic : target->topics) {
            const NameSet name = NameSet::just(topic.name.value);
            if (topic.config.empty() || policy.declared.contains(topic.name.value) ||
                !may_overlap(filled, name) || !find_name({filled, name}))
                continue;
            for (const config::ReplicatedSetting& setting : config::kReplicatedSettings) {
                const auto value = topic.config.find(std::string(setting.name));
                if (value != topic.config.end()) policy.declared[topic.name.value].insert(*value);
            }
        }
    }
    return policy;
}

}  // namespace sealane::topology
