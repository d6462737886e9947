#pragma once
// The tail of an old primary: the records that it acknowledged and the link's other cluster never
// got. A rejoin copies the tail into a salvage topic before it truncates the log.

#include "common/link/salvage_keeper.hpp"
#include "topology/links/refetched_records.hpp"

#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

namespace sealane::topology {

using client::add_kept_origin;
using client::kept_index_topic;
using client::KeptOrigin;
using client::SalvagePart;

// The tails after `ends`, as far as transactions have ended. A topic that the old primary has
// deleted or recreated has none. The topic need not exist at the new primary.
[[nodiscard]] runtime::Task<Result<std::vector<SalvagePart>>> find_salvage(
    const Link& moved,
    client::ClusterClient& old_writer,
    client::ClusterClient& new_writer,
    std::vector<kafka::MirrorLinkEnd> ends,
    std::vector<kafka::MirrorLinkTopic> topics,
    Instant deadline
);

// Leaves out the records that aggregate links fetch again at the new primary, which is `moved.to`.
[[nodiscard]] runtime::Task<Status> exclude_refetched(
    ClusterPool& pool, const Link& moved, std::vector<SalvagePart>& parts, Instant deadline
);

// For the tails of an abandoned target. What was produced there from the salvage of `failover` is
// no salvage itself: the source is the primary again and has never lost those records.
[[nodiscard]] runtime::Task<Status> exclude_replayed(
    client::ClusterClient& target,
    std::string failover,
    std::vector<SalvagePart>& parts,
    Duration patience
);

using client::take_kept_origin;

}  // namespace sealane::topology
