// Backup links and their stores.

#include "topology/model/kubernetes.hpp"
#include "topology/model/reverse_link.hpp"
#include "topology/model/tier_store.hpp"
#include "topology/rules/file_paths.hpp"
#include "topology/rules/rule_functions.hpp"

#include <algorithm>

namespace sealane::topology {
namespace {

// Whether both would write to the same objects.
bool is_same_store(const config::StoreAccess& one, const config::StoreAccess& other) {
    return one.url == other.url && one.endpoint == other.endpoint;
}

const std::string& store_as_written(const BackupLink& link) {
    return link.pair_store.empty() ? link.to.value : link.pair_store;
}

// Whether a backup of the replica link's target takes every topic that both links select. Patterns
// that only overlap count as taken.
bool is_backed_up_at_target(const Topology& topology, const BackupLink& link, const Link& replica) {
    const auto covers = [](const std::vector<Text>& patterns, const Text& inner) {
        return std::ranges::any_of(patterns, [&inner](const Text& outer) {
            return config::glob_covers(outer.value, inner.value);
        });
    };
    const auto selects = [&covers](const Selection& selection, const Text& pattern) {
        return covers(selection.include, pattern) && !covers(selection.exclude, pattern);
    };
    const auto is_taken = [&](const Text& pattern) {
        if (!selects(link.topics, pattern) || !selects(replica.topics, pattern)) return true;
        return std::ranges::any_of(topology.backups, [&](const BackupLink& other) {
            return other.from.value == replica.to.value && selects(other.topics, pattern);
        });
    };
    return std::ranges::all_of(link.topics.include, is_taken) &&
           std::ranges::all_of(replica.topics.include, is_taken);
}

bool is_on_volume(const MirrorProcess& mirror, const std::string& folder) {
    return std::ranges::any_of(mirror.volumes, [&folder](const auto& volume) {
        return (normal_path(folder) + "/").starts_with(normal_path(volume.first) + "/");
    });
}

}  // namespace

void judge_impossible_backups(Judgement& judgement) {
    const Topology& topology = judgement.topology();
    for (const BackupLink& link : topology.backups) {
        const std::string where = "link " + link.name.value;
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
            const bool shares_pair_store =
                link.pair != other.pair && store_as_written(link) == store_as_written(other);
            if (shares_pair_store ||
                (others != nullptr && is_same_store(store->access, others->access)))
                judgement.find(
                    link.to.mark,
                    where,
                    "link " + other.name.value + " writes to the same store",
                    "give each link its own folder or prefix"
                );
        }
        const MirrorProcess* const mirror =
            topology.find_mirror(topology.domain_of(link.from.value));
        if (store->access.is_folder() && mirror != nullptr &&
            kubernetes_of_mirror(topology, *mirror) != nullptr &&
            !is_on_volume(*mirror, store->access.url))
            judgement.find(
                link.to.mark,
                where,
                "its store is a folder, but its mirror runs in a pod",
                "use a store in S3, or mount the folder with `volumes` of the mirror"
            );
    }
}

void judge_weak_backups(Judgement& judgement) {
    const Topology& topology = judgement.topology();
    for (const BackupLink& link : topology.backups) {
        for (const Link& replica : topology.links) {
            if (replica.kind != LinkKind::kReplica || replica.from.value != link.from.value ||
                reverse_link(topology, replica) == nullptr ||
                is_backed_up_at_target(topology, link, replica))
                continue;
            judgement.find(
                link.from.mark,
                "link " + link.name.value,
                "it leaves out the topics for which " + replica.to.value + " is the primary",
                replica.common_pair().empty()
                    ? "add a backup link from " + replica.to.value
                    : "back up the pair, with `from: " + replica.common_pair() + "`"
            );
        }
    }
    for (const BackupStore& store : topology.stores) {
        const std::string where = "store " + store.name.value;
        const BackupLink* const link = topology.find_backup(store.name.value);
        if (link != nullptr && store_as_written(*link) != store.name.value) continue;
        if (link == nullptr && find_tiered_cluster(topology, store.name.value) == nullptr)
            judgement.find(
                store.name.mark,
                where,
                "no link writes to it",
                "add a link with `kind: backup`, or name it as a cluster's `tier`"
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
