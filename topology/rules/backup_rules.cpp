// Backup links and their stores.

#include "topology/model/kubernetes.hpp"
#include "topology/model/reverse_link.hpp"
#include "topology/rules/rule_functions.hpp"

#include <algorithm>
#include <set>

namespace sealane::topology {
namespace {

// Whether both would write to the same objects.
bool is_same_store(const config::StoreAccess& one, const config::StoreAccess& other) {
    return one.url == other.url && one.endpoint == other.endpoint;
}

}  // namespace

void judge_impossible_backups(Judgement& judgement) {
    const Topology& topology = judgement.topology();
    for (const BackupLink& link : topology.backups) {
        const std::string where = "link " + link.name.value;
        const Pair* const pair = topology.find_pair(link.from.value);
        if (pair != nullptr && topology.find_cluster(link.from.value) == nullptr)
            judgement.find(
                link.from.mark,
                where,
                "a backup has one cluster as its source, not a pair",
                "back up " + pair->clusters[0].value + " and " + pair->clusters[1].value +
                    ", each to its own store"
            );
        if (link.rpo && *link.rpo <= link.schedule.interval)
            judgement.find(
                link.rpo_mark,
                where,
                "its rpo is not longer than its interval",
                "raise the rpo, or shorten the interval"
            );
        const BackupStore* const store = topology.find_store(link.to.value);
        if (store == nullptr) continue;
        for (const BackupLink& other : topology.backups) {
            if (&other == &link) break;
            const BackupStore* const others = topology.find_store(other.to.value);
            if (others != nullptr && is_same_store(store->access, others->access))
                judgement.find(
                    link.to.mark,
                    where,
                    "link " + other.name.value + " writes to the same store",
                    "give each link its own folder or prefix"
                );
        }
        const MirrorProcess* const mirror =
            topology.find_mirror(topology.domain_of(link.from.value));
        if (!store->access.is_s3() && mirror != nullptr &&
            kubernetes_of_mirror(topology, *mirror) != nullptr)
            judgement.find(
                link.to.mark,
                where,
                "its store is a folder, but its mirror runs in a pod",
                "use a store in S3"
            );
    }
}

void judge_weak_backups(Judgement& judgement) {
    const Topology& topology = judgement.topology();
    std::set<std::string> backed_up;
    for (const BackupLink& link : topology.backups) backed_up.insert(link.from.value);
    for (const BackupLink& link : topology.backups) {
        std::set<std::string> standbys;
        for (const Link& replica : topology.links)
            if (replica.kind == LinkKind::kReplica && replica.from.value == link.from.value &&
                reverse_link(topology, replica) != nullptr && !backed_up.contains(replica.to.value))
                standbys.insert(replica.to.value);
        for (const std::string& standby : standbys)
            judgement.find(
                link.from.mark,
                "link " + link.name.value,
                "it leaves out the topics for which " + standby + " is the primary",
                "add a backup link from " + standby
            );
    }
    for (const BackupStore& store : topology.stores) {
        const std::string where = "store " + store.name.value;
        if (topology.find_backup(store.name.value) == nullptr)
            judgement.find(
                store.name.mark, where, "no link writes to it", "add a link with `kind: backup`"
            );
        if (store.access.key_file.empty() && store.access.endpoint.starts_with("http://"))
            judgement.find(
                store.name.mark,
                where,
                "records reach it in plain text",
                "give it a key, or an https endpoint"
            );
    }
}

}  // namespace sealane::topology
