#pragma once
// The answers for a whole topology. `sealane status` and the console share them.

#include "topology/judge/status_answer.hpp"

namespace sealane::topology {

enum class ClusterService : std::uint8_t { kHealthy, kUnhealthy, kRefusesWrites, kUnreachable };

// Only a cluster without links has an answer about writes.
[[nodiscard]] StatusAnswer answer_for_cluster(
    const std::string& name, ClusterService service, bool has_links
);
// Links do not show that a cluster refuses writes, so this also corrects the earlier answers.
void add_cluster_answer(
    const std::string& name,
    ClusterService service,
    bool has_links,
    std::vector<StatusAnswer>& answers
);
[[nodiscard]] std::set<std::string> clusters_with_links(const Topology& topology);

// Between two waves, each cluster is the primary of some topics, and each link has its own answer.
[[nodiscard]] bool is_between_waves(const LinkStatus& link, const LinkStatus& reverse);
// Returns nothing for a link that is idle.
[[nodiscard]] std::optional<StatusAnswer> answer_between_waves(const LinkStatus& link);

// A pair's status covers only the link from its primary. Returns nothing for a link without a
// fault, and while the pair has a problem, because the link's faults are then symptoms of it.
[[nodiscard]] std::optional<StatusAnswer> answer_for_idle_link(
    const LinkStatus& link, const PairStatus& pair
);

[[nodiscard]] StatusAnswer answer_for_removed_pair(const std::string& name);

// The one next step. Among equally urgent steps, it is the first.
[[nodiscard]] NextStep most_urgent_step(const std::vector<StatusAnswer>& answers);

}  // namespace sealane::topology
