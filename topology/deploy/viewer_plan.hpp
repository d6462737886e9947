#pragma once
// The part of a plan that a viewer's certificate can show, for the review of a change. It needs no
// key of a broker or a CA, and no login to a host.

#include "topology/deploy/access/restrictions.hpp"
#include "topology/deploy/clusters/cluster_contents.hpp"
#include "topology/deploy/differences.hpp"

namespace sealane::topology {

inline constexpr std::string_view kHiddenFromViewers =
    "the hosts, the applied revision, users, ACLs and revocations, which a viewer cannot compare";

struct ViewerPlan {
    std::vector<std::string> harm;
    Restrictions restrictions;
    std::vector<PlannedContents> contents;
    Differences processes;
    std::vector<std::string> unknown;
};

// Whether this machine presents a viewer's certificate to the cluster.
[[nodiscard]] bool acts_as_viewer(const Topology& topology, const Cluster& cluster);
// Whether this machine has a viewer's key, and lacks keys that the hosts need.
[[nodiscard]] bool has_only_viewer_keys(const Topology& topology);
[[nodiscard]] runtime::Task<ViewerPlan> plan_as_viewer(
    OperationContext context, const Topology& topology
);

}  // namespace sealane::topology
