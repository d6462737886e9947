// The options of links and clusters that serve fleets of sites.

#include "topology/model/kubernetes.hpp"
#include "topology/model/name_sets.hpp"
#include "topology/model/remote_sites.hpp"
#include "topology/rules/rule_functions.hpp"

namespace sealane::topology {
namespace {

// Returns the name of a topic among `names` that the cluster declares as compacted.
std::optional<std::string> declared_compacted(const Cluster* cluster, const NameSet& names) {
    if (cluster == nullptr) return std::nullopt;
    for (const WantedTopic& topic : cluster->topics) {
        const auto policy = topic.config.find("cleanup.policy");
        if (policy != topic.config.end() && policy->second.contains("compact") &&
            find_name({names, NameSet::just(topic.name.value)}))
            return topic.name.value;
    }
    return std::nullopt;
}

std::string obstacle_to_spreading(const Topology& topology, const Link& link) {
    const Cluster* const target = topology.find_cluster(link.to.value);
    if (link.kind != LinkKind::kAggregate) return "a replica keeps its partition numbers";
    if (target != nullptr && target->kind == ClusterKind::kKafka)
        return "Apache Kafka has no origin map that records the partitions";
    if (!link.groups.include.empty()) return "group offsets are replicated by partition number";
    if (link.begin == "mirrormaker") return "MirrorMaker has kept the partition numbers";
    auto compacted = declared_compacted(target, target_topics(link));
    if (!compacted)
        compacted = declared_compacted(topology.find_cluster(link.from.value), source_topics(link));
    const auto policy = link.topic_policy.overrides.find("cleanup.policy");
    if (policy != link.topic_policy.overrides.end() && policy->second.contains("compact"))
        compacted = "every copy";
    return compacted ? *compacted + " is compacted, so each key must stay in one partition" : "";
}

}  // namespace

void judge_remote_sites(Judgement& judgement) {
    const Topology& topology = judgement.topology();
    for (const Link& link : topology.links) {
        const std::string where = "link " + link.name.value;
        if (link.dial == config::Dial::kSource &&
            (link.kind != LinkKind::kAggregate || link.or_from))
            judgement.find(
                link.mark,
                where,
                "only the source of an aggregate link from one cluster can dial",
                "remove `dial`"
            );
        for (const Text& end : {link.from, link.to, link.witness.value_or(Text{})})
            if ((!link.pair.empty() || link.lease) && is_intermittent(topology, end.value))
                judgement.find(
                    link.mark,
                    where,
                    "its failover depends on " + end.value + ", which is intermittent",
                    "remove `intermittent`"
                );
    }
}

void judge_renewing_hosts(Judgement& judgement) {
    const Topology& topology = judgement.topology();
    for (const Cluster& cluster : topology.clusters) {
        const Domain* const domain = topology.find_domain(cluster.domain.value);
        if (domain == nullptr || !domain->renews_on_hosts) continue;
        const char* const obstacle =
            kubernetes_of(topology, cluster) != nullptr     ? " runs on Kubernetes"
            : !is_remote_site(topology, cluster.name.value) ? " is no remote site"
                                                            : nullptr;
        if (obstacle != nullptr)
            judgement.find(
                domain->name.mark,
                "domain " + domain->name.value,
                "its hosts would get the CA's key, but " + cluster.name.value + obstacle,
                "remove `renewal`, or give the remote sites their own domains"
            );
    }
}

void judge_spread_partitions(Judgement& judgement) {
    for (const Link& link : judgement.topology().links) {
        const bool spreads = link.partitions == config::PartitionPlacement::kSpread;
        if (!spreads && link.spread_over > 0)
            judgement.find(
                link.mark,
                "link " + link.name.value,
                "`spread_over` needs `partitions: spread`",
                "add that, or remove `spread_over`"
            );
        if (!spreads) continue;
        const std::string obstacle = obstacle_to_spreading(judgement.topology(), link);
        if (!obstacle.empty())
            judgement.find(
                link.mark,
                "link " + link.name.value,
                "its partitions cannot be spread: " + obstacle,
                "remove `partitions`, or give the other topics a link of their own"
            );
    }
}

}  // namespace sealane::topology
