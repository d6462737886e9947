// Tiered storage: the stores that clusters name as their tier.

#include "topology/model/kubernetes.hpp"
#include "topology/model/quorum.hpp"
#include "topology/model/tier_store.hpp"
#include "topology/rules/rule_functions.hpp"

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

}  // namespace

void judge_impossible_tiers(Judgement& judgement) {
    const Topology& topology = judgement.topology();
    for (const Cluster& cluster : topology.clusters)
        if (const BackupStore* const store = find_tier_store(topology, cluster))
            judge_store_of_tier(judgement, cluster, *store);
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

}  // namespace sealane::topology
