#pragma once
// Verifies several links, and reports the result as text and as JSON.

#include "topology/base/operation.hpp"
#include "topology/links/cluster_pool.hpp"
#include "topology/verify/link_verifier.hpp"

#include <boost/json/value.hpp>

#include <set>

namespace sealane::topology {

// Whether it is a replica link that waits while its reverse link replicates.
[[nodiscard]] runtime::Task<bool> is_idle_link(
    ClusterPool& pool, const Link& link, Instant deadline
);
// Leaves out the idle links, which have nothing to compare. If the reverse link is idle too, no
// cluster is the primary: both links stay, and each shows what its target lacks.
[[nodiscard]] std::vector<const Link*> links_to_verify(
    const Topology& topology, std::vector<const Link*> links, const std::set<const Link*>& idle
);
[[nodiscard]] runtime::Task<Result<std::vector<LinkVerdict>>> verify_links(
    ClusterPool& pool,
    std::vector<const Link*> links,
    ProgressSink& progress,
    Instant deadline,
    VerifyBy method = VerifyBy::kSize,
    VerifiedTimes times = {}
);
[[nodiscard]] std::string unknown_schemas_text(const LinkVerdict& verdict);
[[nodiscard]] std::string link_verdicts_text(const std::vector<LinkVerdict>& verdicts);
// The lines of that text about the gap ledger.
[[nodiscard]] std::string ledgered_gaps_text(const LinkVerdict& verdict);
[[nodiscard]] boost::json::value link_verdicts_json(const std::vector<LinkVerdict>& verdicts);

}  // namespace sealane::topology
