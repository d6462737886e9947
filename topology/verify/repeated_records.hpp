#pragma once
// Finds records that an aggregate topic has under two roots. A site's log gets another root when it
// is restored from a backup, or when the first cluster of its pair is rebuilt. A region that reads
// it again then delivers old records under the new root, and the target cannot recognize them.

#include "topology/links/topic_roots.hpp"

namespace sealane::topology {

struct RepeatedRecords {
    PartitionId partition;  // that has the second copies
    std::int64_t records = 0;
    std::string text;
};

// `roots` are those of the topic. Only the roots that this source cluster has offered are compared
// with the others.
[[nodiscard]] runtime::Task<Result<std::vector<RepeatedRecords>>> find_repeated_records(
    client::ClusterClient& target,
    std::string topic,
    const TopicRoots& roots,
    std::string source_cluster_id,
    Duration timeout
);

}  // namespace sealane::topology
