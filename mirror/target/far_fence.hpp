#pragma once
// Delivers a far standby's authority epoch to both clusters of its pair. The link's session reaches
// only the primary, and does not exist while the pair has none.

#include "mirror/target/link_board.hpp"

namespace sealane::mirror {

// What the source has to store about the link. `target_id` is the ID of the cluster that reports
// it.
[[nodiscard]] AuthorityWord authority_of(
    const kafka::MirrorLinksResponse::Link& link,
    const std::string& source_id,
    const std::string& target_id
);

// Returns the cluster's role in its pair after it has stored `word`.
[[nodiscard]] runtime::Task<Result<PairWord>> fence_pair_cluster(
    LinkBoard& board, SourceSide side, AuthorityWord word
);

// Delivers every change of the link's authority epoch to one cluster, until `tasks` stops.
[[nodiscard]] runtime::Task<void> keep_pair_cluster_fenced(
    LinkBoard& board, SourceSide side, runtime::TaskGroup& tasks
);

}  // namespace sealane::mirror
