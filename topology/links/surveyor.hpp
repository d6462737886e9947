#pragma once
// Fetches the parts of a survey that the judge asks for, each of them once.

#include "topology/judge/inquiry.hpp"
#include "topology/links/cluster_pool.hpp"

namespace sealane::topology {

// A call of the judge. It is repeated until it misses no part, so only its last result counts.
using Judging = std::function<void(Inquiry&)>;

// A survey with what the pool knows without a request. It opens the clients of `clusters`.
[[nodiscard]] Survey begin_survey(
    ClusterPool& pool, SurveyDepth depth, const std::set<std::string>& clusters
);
// The judgings run at once, so a cluster that does not respond delays only those that need it.
[[nodiscard]] runtime::Task<void> complete_survey(
    ClusterPool& pool, Survey& survey, std::vector<Judging> judgings, Instant deadline
);
// Both steps, for one question about the clusters of `link`.
[[nodiscard]] runtime::Task<void> inquire(
    ClusterPool& pool, const Link& link, Judging judging, Instant deadline
);

// The sources and targets of the link.
[[nodiscard]] std::set<std::string> clusters_of_link(const Link& link);

}  // namespace sealane::topology
