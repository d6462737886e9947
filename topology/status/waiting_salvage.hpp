#pragma once
// The records that a rejoin has moved to salvage topics, and that `sealane salvage produce` has
// neither written nor left out for a reason.

#include "topology/cluster/cluster_state.hpp"
#include "topology/judge/status_finding.hpp"
#include "topology/links/cluster_pool.hpp"

namespace sealane::topology {

struct WaitingSalvage {
    std::int64_t records = 0;
    bool is_upper_bound = false;  // the salvage is too large to read for a status
};

// The links of which the cluster keeps a salvage.
[[nodiscard]] std::set<std::string> links_with_salvage(
    const Topology& topology, const ClusterState& cluster
);

// Leaves out the links with a silent cluster, which must return before anything can be produced.
[[nodiscard]] runtime::Task<std::map<std::string, Result<WaitingSalvage>>> read_waiting_salvage(
    ClusterPool& pool, std::set<std::string> links
);

[[nodiscard]] StatusFindings judge_salvage(
    const std::string& link, const Result<WaitingSalvage>& salvage
);

}  // namespace sealane::topology
