#pragma once
// Reads what aggregate links have stored about their completeness.

#include "topology/judge/completeness_findings.hpp"
#include "topology/links/cluster_pool.hpp"

namespace sealane::topology {

// By link, for the aggregate links into Sealane that are OK. It asks each target once.
[[nodiscard]] runtime::Task<std::map<std::string, Result<CompletenessFacts>>> read_completeness(
    ClusterPool& pool, const std::vector<LinkStatus>& links
);

}  // namespace sealane::topology
