#pragma once
// Verifies several links, and reports the result as text and as JSON.

#include "topology/base/operation.hpp"
#include "topology/links/cluster_pool.hpp"
#include "topology/recovery/link_verifier.hpp"

#include <boost/json/value.hpp>

namespace sealane::topology {

// Whether it is a replica link that waits while its reverse link replicates.
[[nodiscard]] runtime::Task<bool> is_idle_link(
    ClusterPool& pool, const Link& link, Instant deadline
);
[[nodiscard]] runtime::Task<Result<std::vector<LinkVerdict>>> verify_links(
    ClusterPool& pool,
    std::vector<const Link*> links,
    ProgressSink& progress,
    Instant deadline,
    VerifyBy method = VerifyBy::kSize
);
[[nodiscard]] std::string link_verdicts_text(const std::vector<LinkVerdict>& verdicts);
[[nodiscard]] boost::json::value link_verdicts_json(const std::vector<LinkVerdict>& verdicts);

}  // namespace sealane::topology
