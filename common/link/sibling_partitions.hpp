#pragma once
// Which partitions of a sibling aggregate a group's commits apply to. Two regions may have spread a
// site over different partitions, so a position follows its root, and not its partition's number.

#include "common/link/root_queries.hpp"

namespace sealane::client {

// It has an entry for each partition of a topic.
using RootsByPartition = std::map<PartitionId, std::vector<kafka::MirrorOrigin>>;
using PositionsByPartition = std::map<PartitionId, std::vector<kafka::RootPosition>>;

[[nodiscard]] runtime::Task<Result<std::vector<kafka::MirrorOrigin>>> read_partition_roots(
    ClusterClient& cluster, TopicPartition partition
);

// A partition that does not respond keeps its roots, and the result is then its error.
[[nodiscard]] runtime::Task<Status> refresh_roots_by_partition(
    ClusterClient& cluster, std::string topic, RootsByPartition& roots
);

// A broker lists no position for a root that begins after the commit. This adds the position 0 for
// each such root, so that the group also gets an offset where the sibling has that root.
void add_unread_roots(
    std::vector<kafka::RootPosition>& positions, const std::vector<kafka::MirrorOrigin>& roots
);

struct SiblingReader {
    std::set<PartitionId> sources;  // the partitions whose commits have given the positions
    std::vector<kafka::RootPosition> positions;
};

// Returns a reader for each of the sibling's partitions in which the group needs an offset: those
// with the number of a commit, and those with a root of a commit.
[[nodiscard]] std::map<PartitionId, SiblingReader> readers_in_sibling(
    const PositionsByPartition& committed, const RootsByPartition& sibling
);

}  // namespace sealane::client
