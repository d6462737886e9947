#pragma once
// Asks a partition about the roots, or first origins, of its records.

#include "common/client/cluster_client.hpp"
#include "common/kafka/messages/mirror_roots.hpp"

namespace sealane::client {

// Sends the request to the partition's leader. The response's error becomes the call's. Apache
// Kafka and brokers before 0.4.0 fail with kUnsupportedVersion.
[[nodiscard]] runtime::Task<Result<kafka::MirrorRootsResponse>> request_roots(
    ClusterClient& cluster, kafka::MirrorRootsRequest request, Instant deadline
);
// The same for a caller that cannot wait for a new leader.
[[nodiscard]] runtime::Task<Result<kafka::MirrorRootsResponse>> request_roots_at(
    ClusterClient& cluster, BrokerId broker, kafka::MirrorRootsRequest request, Instant deadline
);

// What the partition has of each root. The list is empty if the cluster keeps no roots.
[[nodiscard]] runtime::Task<Result<std::vector<kafka::RootState>>> read_root_states(
    ClusterClient& cluster, TopicPartition partition, Instant deadline
);

// The origin's cluster ID without the suffix that marks the abandoned branch of a restored source.
[[nodiscard]] std::string cluster_id_of(const kafka::MirrorOrigin& origin);

// Whether the partition's log still has some of the root's records.
[[nodiscard]] bool is_root_retained(const kafka::RootState& root, Offset log_start);

// Whether the source has offered records of other roots than itself.
[[nodiscard]] bool has_relayed(
    const std::vector<kafka::RootState>& roots, const kafka::MirrorOrigin& source
);

}  // namespace sealane::client
