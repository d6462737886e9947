#pragma once
// Makes one cluster forget a link that has been removed, and finds the fences that outlast a link.

#include "common/client/cluster_client.hpp"
#include "topology/links/cluster_pool.hpp"

namespace sealane::topology {

// Refuses the link of a synchronous pair that the cluster still serves. Its primary would stop
// waiting for the standby while the witness still records that the pair is in sync.
[[nodiscard]] runtime::Task<Status> release_removed_link(
    client::ClusterClient& cluster, std::string link, Instant deadline
);

// The fence of a link that the topology lacks. Only a failback lifts it, which needs the link.
struct OrphanedFence {
    std::string link;
    std::set<std::string> topics;  // that exist and refuse writes; never empty
    std::string followed_over;     // the link from the new primary; empty before the rejoin

    [[nodiscard]] bool covers(const Pair& pair) const;
    [[nodiscard]] std::string failback_advice() const;
};

[[nodiscard]] runtime::Task<Result<std::vector<OrphanedFence>>> read_orphaned_fences(
    ClusterPool& pool, std::string cluster, Instant deadline
);

struct LinkRemoval {
    std::string link;
    std::set<std::string> clusters;  // that stay and respond
    bool retires_cluster = false;    // a Sealane cluster of the link leaves with it
};

struct RemovalObjection {
    bool is_refusal = false;  // otherwise a warning
    std::string text;
};

// Refuses to leave a pair fenced, or to retire the primary. Other fenced topics have moved to a
// cluster that keeps running, as after a migration, and get a warning. The pool's topology is the
// one without the link.
[[nodiscard]] runtime::Task<std::optional<RemovalObjection>> check_link_removal(
    ClusterPool& pool, LinkRemoval removal, Instant deadline
);

}  // namespace sealane::topology
