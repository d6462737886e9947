#pragma once
// The judged clusters, pairs and links of a topology, from which its one answer follows.

#include "topology/judge/status_answer.hpp"

#include <map>

namespace sealane::topology {

struct ClusterStatus {
    StatusFindings findings = {};
    Writes writes = Writes::kYes;  // as far as its own brokers are concerned
    std::set<std::string> topics = {};

    [[nodiscard]] bool is_down() const {
        return first_finding(findings, FindingKind::kClusterUnreachable) != nullptr;
    }
};

// The keys are names. It may cover a part of the topology; see related_links(). The pairs and links
// must outlive it.
struct StatusFacts {
    std::map<std::string, ClusterStatus> clusters;  // without the remote sites that do not respond
    std::map<std::string, const PairStatus*> pairs;
    std::map<std::string, const LinkStatus*> links;
    // By replica link outside a pair. It is empty if there is none, and absent if it is unknown.
    std::map<std::string, std::string> primaries;
    // The findings that change no verdict of a link or pair, such as a waiting salvage.
    std::map<std::string, StatusFindings> further;
    std::set<std::string> removed_pairs;
    bool is_whole = true;
    bool has_topology = true;  // false for a single cluster, whose links are unknown

    // The fault may then be in the network of the operator's machine.
    [[nodiscard]] bool are_all_clusters_down() const {
        for (const auto& [name, cluster] : clusters)
            if (!cluster.is_down()) return false;
        return !clusters.empty();
    }
};

}  // namespace sealane::topology
