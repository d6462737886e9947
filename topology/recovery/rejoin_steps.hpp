#pragma once
// What has to be done at an old writer before its topics may be cut back to where the histories of
// two clusters part: be sure that they part there, and let no group stand behind that place.

#include "common/client/cluster_client.hpp"
#include "common/kafka/messages/mirror.hpp"
#include "topology/links/stranded_groups.hpp"

#include <vector>

namespace sealane::topology {

using LinkEnds = std::vector<kafka::MirrorLinkEnd>;

// Where each partition is to be cut: at its end, when both clusters hold the same batches just
// below it. Where compaction at the old writer has dropped records for newer ones that the new
// writer never got, nothing stays, and all is copied anew. kCorrupt names the first partition that
// differs.
[[nodiscard]] runtime::Task<Result<LinkEnds>> check_common_history(
    client::ClusterClient& old_writer,
    client::ClusterClient& new_writer,
    LinkEnds ends,
    Instant deadline
);

// The offset below which compaction may have removed records. `log_start` is the partition's.
[[nodiscard]] runtime::Task<Result<Offset>> compacted_to(
    client::ClusterClient& cluster, TopicPartition partition, Offset log_start, Instant deadline
);

// The groups of these topics. Fails while any of them have members, and names all of those.
[[nodiscard]] runtime::Task<Result<GroupsOfTopics>> idle_groups(
    client::ClusterClient& old_primary, LinkEnds ends, Instant deadline
);

// Lowers group offsets that are above the ends. Fails as idle_groups() does.
[[nodiscard]] runtime::Task<Status> set_groups_back(
    client::ClusterClient& old_primary, LinkEnds ends, Instant deadline
);

}  // namespace sealane::topology
