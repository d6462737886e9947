#pragma once
// Reads the origin map of an aggregate topic, which says where each source record was stored.

#include "common/client/cluster_client.hpp"
#include "common/kafka/messages/mirror_queries.hpp"
#include "common/kafka/records/link_position.hpp"

namespace sealane::client {

// Sends the request to the partition's leader. The response's error becomes the call's.
[[nodiscard]] runtime::Task<Result<kafka::MirrorRunsResponse>> request_runs(
    ClusterClient& cluster, kafka::MirrorRunsRequest request, Instant deadline
);

// The records that the target has of one origin.
struct CopiedLog {
    kafka::MirrorOrigin origin;
    kafka::LinkPosition position;
    // Apache Kafka has only the position's ranges. A Sealane aggregate is asked for its runs.
    bool has_ranges = false;
    PartitionId target_partition = origin.partition_index;  // another with `partitions: spread`

    [[nodiscard]] TopicPartition target() const {
        return {position.target_topic, target_partition};
    }
};

// Returns some of the ranges that end after the source offset `from`, beginning with the first.
[[nodiscard]] runtime::Task<Result<std::vector<kafka::CarriedRange>>> read_copied_ranges(
    ClusterClient& target, const CopiedLog& copy, Offset from, Instant deadline
);

// The position follows the last range by the markers and aborted records that were passed over.
// The result has no records if the target has no range.
[[nodiscard]] runtime::Task<Result<kafka::CarriedRange>> read_last_range(
    ClusterClient& target, const CopiedLog& copy, Instant deadline
);

}  // namespace sealane::client
