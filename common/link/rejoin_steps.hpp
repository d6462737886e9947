#pragma once
// What has to be done at an old writer before its topics may be cut back to where the histories of
// two clusters part: be sure that they part there, and let no group stand behind that place.
// The command line and the old primary's mirror share these steps.

#include "common/client/cluster_client.hpp"
#include "common/kafka/messages/mirror_queries.hpp"
#include "common/kafka/messages/mirror_turns.hpp"
#include "common/link/groups_of_topics.hpp"
#include "common/link/new_primary.hpp"

#include <functional>
#include <vector>

namespace sealane::client {

using failover::LinkEnds;

// The digest of a partition from an offset up to `end`. The deadline moves while the leader
// responds to earlier requests.
[[nodiscard]] runtime::Task<Result<kafka::PartitionDigestResponse>> read_digest(
    ClusterClient& cluster, kafka::MirrorLinkEnd end, Offset from, Instant deadline
);

// Has each leader check that its tier still has all objects. A partition without a tier passes.
// Each text continues a sentence that begins with the cluster's name.
using TierProblems = std::map<TopicPartition, std::string>;
[[nodiscard]] runtime::Task<Result<TierProblems>> check_tiers(
    ClusterClient& cluster, std::vector<TopicPartition> partitions, Duration timeout
);

// Creates the topic, or adds the partitions that it lacks.
[[nodiscard]] runtime::Task<Status> create_or_grow(
    ClusterClient& cluster, NewTopic topic, Instant deadline
);

// Where each partition is to be cut: at its end, when both clusters hold the same batches just
// below it. Where compaction at the old writer has dropped records for newer ones that the new
// writer never got, nothing stays, and all is copied anew. kCorrupt names the first partition that
// differs. `timeout` limits the time without progress.
[[nodiscard]] runtime::Task<Result<LinkEnds>> check_common_history(
    ClusterClient& old_writer, NewPrimary& new_writer, LinkEnds ends, Duration timeout
);

// The offset below which compaction may have removed records. `log_start` is the partition's.
[[nodiscard]] runtime::Task<Result<Offset>> compacted_to(
    ClusterClient& cluster, TopicPartition partition, Offset log_start, Instant deadline
);

// The groups of these topics. Fails while any of them have members, and names all of those.
[[nodiscard]] runtime::Task<Result<GroupsOfTopics>> idle_groups(
    ClusterClient& old_primary, LinkEnds ends, Instant deadline
);

// Lowers group offsets that are above the ends. Fails as idle_groups() does.
[[nodiscard]] runtime::Task<Status> set_groups_back(
    ClusterClient& old_primary, LinkEnds ends, Instant deadline
);

}  // namespace sealane::client
