#pragma once
// The roots of all partitions of an aggregate topic, for faults that no single partition shows.

#include "common/link/root_queries.hpp"

namespace sealane::topology {

struct HeldRoot {
    kafka::RootState state;
    bool is_retained = false;  // the partition's log still has some of its records
};
using TopicRoots = std::map<kafka::MirrorOrigin, std::map<PartitionId, HeldRoot>>;

// Fails with kUnsupportedVersion if the cluster keeps no roots.
[[nodiscard]] runtime::Task<Result<TopicRoots>> read_topic_roots(
    client::ClusterClient& cluster, std::string topic, Instant deadline
);

// A partition drops only the records that it has itself, so a root in two partitions is duplicated.
struct SplitRoot {
    kafka::MirrorOrigin origin;
    std::int64_t records = 0;  // an upper bound
    std::string text;
};
[[nodiscard]] std::vector<SplitRoot> find_split_roots(const TopicRoots& roots);

}  // namespace sealane::topology
