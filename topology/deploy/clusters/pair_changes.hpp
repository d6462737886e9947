#pragma once
// Compares the pairs of the topology file with the links that the clusters store: which pairs the
// file has dropped, and what a change of a pair's topics would do.

#include "common/kafka/messages/mirror.hpp"
#include "topology/links/cluster_pool.hpp"

#include <boost/json/object.hpp>

#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

namespace sealane::topology {

struct RemovedPair {
    std::set<std::string> links;       // that the file no longer has
    std::set<std::string> kept_links;  // that continue as ordinary links
};

// A cluster that a pair no longer names as its far standby.
struct RemovedFarStandby {
    std::string cluster;
    std::set<std::string> links;  // that the file no longer has
    bool keeps_copying = false;   // the file still lists the link to it
};

struct PairChanges {
    std::set<std::string> clusters;              // that have responded
    std::optional<Error> trouble;                // why another one has not
    std::map<std::string, RemovedPair> removed;  // by name
    // Removed links outside pairs whose source accepts writes only with their lease.
    std::set<std::string> leased_links;
    std::map<std::string, std::set<std::string>> dropped_topics;  // by pair that stays
    std::map<std::string, RemovedFarStandby> far_standbys;        // by pair
    // Each is a sentence with its remedy. A refusal stops the whole deployment.
    std::vector<std::string> warnings;
    std::vector<std::string> refusals;

    [[nodiscard]] bool has_work() const {
        return !removed.empty() || !leased_links.empty() || !far_standbys.empty();
    }
};

// The clusters that store links, which those of Apache Kafka do not.
[[nodiscard]] std::set<std::string> sealane_clusters(const Topology& topology);

// Asks `clusters`, and changes nothing. `dropped_links` are the links that the hosts' mirrors run
// and the file no longer has. Other unknown links may belong to a mirror outside the topology.
[[nodiscard]] runtime::Task<PairChanges> look_at_pairs(
    ClusterPool& pool, std::set<std::string> clusters, std::set<std::string> dropped_links = {}
);

// The cluster's topics, without the reserved ones.
[[nodiscard]] runtime::Task<Result<std::set<std::string>>> ordinary_topics_of(
    ClusterPool& pool, std::string cluster
);

// The pair that a stored link still serves although the file lacks it, or an empty string.
[[nodiscard]] std::string removed_pair_of(
    const Topology& topology, const kafka::MirrorLinksResponse::Link& link
);

// The links of the cluster that lead to it.
[[nodiscard]] runtime::Task<Result<kafka::MirrorLinksResponse>> stored_links_of(
    ClusterPool& pool, std::string cluster
);
// Whether the cluster, as the link's source, accepts writes only with its lease.
[[nodiscard]] runtime::Task<Result<bool>> requires_lease(
    ClusterPool& pool, std::string cluster, std::string link
);

// What `sealane status` and `sealane topology drift` say about a pair in `removed`.
[[nodiscard]] std::string removed_pair_text(const std::string& pair);
[[nodiscard]] std::string pair_changes_text(const PairChanges& changes);
[[nodiscard]] boost::json::object pair_changes_json(const PairChanges& changes);

}  // namespace sealane::topology
