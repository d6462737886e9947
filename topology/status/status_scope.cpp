#include "topology/status/status_scope.hpp"

#include "topology/judge/related_links.hpp"
#include "topology/links/backup_status.hpp"

namespace sealane::topology {

DeploymentScope whole_scope(const Topology& topology) {
    DeploymentScope scope{.is_whole = true};
    for (const Cluster& cluster : topology.clusters) scope.clusters.insert(cluster.name.value);
    for (const Link& link : topology.links) scope.links.insert(link.name.value);
    for (const BackupLink& link : topology.backups) scope.links.insert(link.name.value);
    return scope;
}

DeploymentScope scope_of(const Topology& topology, const std::vector<Subject>& subjects) {
    using enum Subject::Kind;
    DeploymentScope scope;
    for (const auto& [kind, name] : subjects) {
        if (kind == kLink || kind == kBackup) scope.links.insert(name);
        if (kind == kPair)
            for (const Text& link : topology.find_pair(name)->links) scope.links.insert(link.value);
        // A groups link concerns the records that other links bring to its clusters.
        if (kind == kLink && topology.find_link(name)->kind == LinkKind::kGroups)
            scope.clusters.merge(ends_and_witness_of(*topology.find_link(name)));
        if (kind == kCluster) scope.clusters.insert(name);
        if (kind != kDatacenter) continue;
        for (const Cluster& cluster : topology.clusters)
            if (cluster.datacenter == name) scope.clusters.insert(cluster.name.value);
    }
    std::vector<Link> links = topology.links;
    for (const BackupLink& backup : topology.backups) links.push_back(shown_as_link(backup));
    for (const Link& link : links)
        for (const std::string& cluster : ends_and_witness_of(link))
            if (scope.clusters.contains(cluster)) scope.links.insert(link.name.value);
    scope.links = related_links(links, std::move(scope.links));
    for (const Link& link : links)
        if (scope.links.contains(link.name.value)) scope.clusters.merge(ends_and_witness_of(link));
    return scope;
}

}  // namespace sealane::topology
