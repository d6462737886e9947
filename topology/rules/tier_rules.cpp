// Tiered storage: the stores that clusters name as their tier.

#include "common/base/tier_setting.hpp"
#include "topology/model/kubernetes.hpp"
#include "topology/model/quorum.hpp"
#include "topology/model/tier_store.hpp"
#include "topology/rules/rule_functions.hpp"

#include <array>

namespace sealane::topology {
namespace {

// A backup's lifecycle rule deletes everything below its store's URL.
const BackupLink* backup_above_tier(const Topology& topology, const BackupStore& tier) {
    const auto as_folder = [](const std::string& url) {
        return url.ends_with('/') ? url : url + "/";
    };
    for (const BackupLink& link : topology.backups) {
        const BackupStore* const store =
            topology.find_store(link.pair_store.empty() ? link.to.value : link.pair_store);
        if (store != nullptr && store->access.endpoint == tier.access.endpoint &&
            as_folder(tier.access.url).starts_with(as_folder(store->access.url)))
            return &link;
    }
    return nullptr;
}

void judge_store_of_tier(Judgement& judgement, const Cluster& cluster, const BackupStore& store) {
    const Topology& topology = judgement.topology();
    const auto find = [&](std::string what, std::string remedy) {
        judgement.find(
            cluster.tier->mark, "cluster " + cluster.name.value, std::move(what), std::move(remedy)
        );
    };
    const Cluster& first = *find_tiered_cluster(topology, store.name.value);
    if (first.domain.value != cluster.domain.value)
        find(
            "its tier " + store.name.value + " is also that of " + first.name.value +
                ", in the security domain " + first.domain.value,
            "give each domain its own store, with its own key and credentials"
        );
    if (const BackupLink* const link = backup_above_tier(topology, store))
        find(
            "its tier is in the store of the backup link " + link->name.value,
            "give the tier its own store, with another folder or prefix"
        );
    if (store.access.is_folder() && kubernetes_of(topology, cluster) != nullptr)
        find("its tier is a folder, but its brokers run in pods", "use a store in a bucket");
}

void judge_tiers_of_pair(Judgement& judgement, const Pair& pair) {
    const Cluster* tiered = nullptr;
    std::vector<const Cluster*> others;
    for (const Text& name : pair.members()) {
        const Cluster* const member = judgement.topology().find_cluster(name.value);
        if (member == nullptr) continue;
        if (!member->tier) others.push_back(member);
        if (member->tier && tiered == nullptr) tiered = member;
    }
    if (tiered == nullptr) return;
    for (const Cluster* const other : others)
        judgement.find(
            other->name.mark,
            "pair " + pair.name.value,
            tiered->name.value + " has a tier and " + other->name.value +
                " has none, so it cannot hold the history as the standby",
            "add `tier: STORE` to cluster " + other->name.value
        );
}

// A cluster may also get its store from `options`, and Apache Kafka from its own files.
bool may_have_tier(const Cluster& cluster) {
    return cluster.tier || cluster.kind != ClusterKind::kSealane ||
           std::ranges::any_of(cluster.options, [](const BrokerOption& option) {
               return option.key == "sealane.tier.url";
           });
}

void judge_tiered_topics(Judgement& judgement, const Cluster& cluster) {
    if (may_have_tier(cluster)) return;
    const std::string what =
        "it sets remote.storage.enable, but " + cluster.name.value + " has no tier";
    const std::string remedy = "add `tier: STORE` to cluster " + cluster.name.value;
    for (const WantedTopic& topic : cluster.topics)
        if (enables_tier(topic.config))
            judgement.find(topic.name.mark, "topic " + topic.name.value, what, remedy);
    for (const Link& link : judgement.topology().links)
        if (link.to.value == cluster.name.value && enables_tier(link.topic_policy.overrides))
            judgement.find(link.to.mark, "link " + link.name.value, what, remedy);
}

std::size_t count_broker_hosts(const Cluster& cluster) {
    std::set<std::string> hosts;
    for (const Broker& broker : cluster.brokers) {
        const Listener* const listener = inter_broker_listener(cluster, broker);
        const auto address = listener == nullptr ? std::nullopt : reachable_address(*listener);
        if (broker.host)
            hosts.insert(broker.host->value);
        else if (address && !is_loopback(address->host))
            hosts.insert(address->host);
    }
    return hosts.size();
}

void judge_impossible_tiers(Judgement& judgement) {
    const Topology& topology = judgement.topology();
    for (const Cluster& cluster : topology.clusters)
        if (const BackupStore* const store = find_tier_store(topology, cluster))
            judge_store_of_tier(judgement, cluster, *store);
    for (const Cluster& cluster : topology.clusters) judge_tiered_topics(judgement, cluster);
    for (const Pair& pair : topology.pairs) judge_tiers_of_pair(judgement, pair);
}

void judge_tier_folders(Judgement& judgement) {
    const Topology& topology = judgement.topology();
    for (const Cluster& cluster : topology.clusters) {
        const BackupStore* const store = find_tier_store(topology, cluster);
        if (store == nullptr || !store->access.is_folder() ||
            kubernetes_of(topology, cluster) != nullptr || count_broker_hosts(cluster) < 2)
            continue;
        judgement.find(
            cluster.tier->mark,
            "cluster " + cluster.name.value,
            "its tier is a folder, and its brokers run on several hosts",
            "mount one shared file system at " + store->access.url +
                " on all of them, or use a bucket"
        );
    }
}

void judge_untiered_standbys(Judgement& judgement) {
    const Topology& topology = judgement.topology();
    for (const Link& link : topology.links) {
        const Cluster* const source = topology.find_cluster(link.from.value);
        if (link.kind != LinkKind::kReplica || !link.common_pair().empty() || source == nullptr ||
            link.topic_policy.overrides.contains(kTierSetting))
            continue;
        const auto is_replicated = [&link](const WantedTopic& topic) {
            return enables_tier(topic.config) && link.topics.selects(topic.name.value);
        };
        const auto topic = std::ranges::find_if(source->topics, is_replicated);
        if (topic == source->topics.end()) continue;
        judgement.find(
            link.to.mark,
            "link " + link.name.value,
            link.to.value + " needs disks for the whole history of the tiered topic " +
                topic->name.value,
            "give it a tier, and set remote.storage.enable in the link's `topic_config.override`"
        );
    }
}

constexpr std::array kTierRules{
    Rule{
        "T082",
        Severity::kError,
        "tiered storage that cannot work",
        "A store's key and credentials belong to one security domain. A backup's lifecycle rule "
        "would delete a tier's objects. A pair's standby without a tier would fill its disks.",
        "Give each domain a store for its tiers, on Kubernetes in a bucket. Give all clusters of a "
        "pair a `tier`, or none.",
        judge_impossible_tiers
    },
    Rule{
        "T083",
        Severity::kWarning,
        "a tier in a folder that several hosts must share",
        "Each broker reads the segments that other brokers have uploaded.",
        "Mount one shared file system on all hosts, or use a bucket.",
        judge_tier_folders
    },
    Rule{
        "T084",
        Severity::kWarning,
        "a standby that keeps a tiered topic on its disks",
        "A link replicates a topic's retention, but not the settings of its tier.",
        "Give the standby a tier, and set remote.storage.enable and a local retention in the "
        "link's `topic_config.override`. If its disks are large enough, set the value false there.",
        judge_untiered_standbys
    },
};

}  // namespace

std::span<const Rule> tier_rules() {
    return kTierRules;
}

}  // namespace sealane::topology
