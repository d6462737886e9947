#pragma once
// Gathers what a status command shows. Everything is asked at once, and a lost site only once.

#include "topology/judge/status_answer.hpp"
#include "topology/links/pair_status.hpp"

namespace sealane::topology {

struct StatusScope {
    std::vector<const Pair*> pairs = {};
    std::vector<const Link*> links = {};
    std::optional<std::string> backups = std::nullopt;  // a backup link's name, or empty for all
};

struct StatusOverview {
    std::vector<PairStatus> pairs;
    std::vector<LinkStatus> links;
    // One for each pair, and one for each other link together with its reverse link.
    std::vector<StatusAnswer> answers;
};

// Use a new pool each time, because it gives up on the clusters that do not respond.
[[nodiscard]] runtime::Task<StatusOverview> gather_overview(
    ClusterPool& pool, StatusScope scope, Instant deadline
);

}  // namespace sealane::topology
