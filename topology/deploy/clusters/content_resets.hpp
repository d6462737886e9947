#pragma once
// Topic settings and quotas that have left the file return to their defaults. A topic stays, and so
// does a setting whose default could delete records.

#include "common/client/cluster_client.hpp"
#include "topology/deploy/revisions/applied_topology.hpp"
#include "topology/plan/topic_placement.hpp"

namespace sealane::topology {

struct ContentReset {
    AppliedContent content;
    std::string cluster;  // for a replicated topic, its current primary; empty if it has none now
};

struct ResetPlan {
    std::vector<ContentReset> due;
    std::vector<ContentReset> pending;
    std::vector<std::string> kept;  // sentences about what stays
};

// The resets at the `silent` clusters are pending.
[[nodiscard]] ResetPlan plan_resets(
    const Topology& topology,
    const std::vector<AppliedContent>& departed,
    const LinkPrimaries& primaries,
    const std::set<std::string>& silent
);

[[nodiscard]] runtime::Task<Status> reset_content(
    client::ClusterClient& cluster, AppliedContent content, Instant deadline
);

}  // namespace sealane::topology
