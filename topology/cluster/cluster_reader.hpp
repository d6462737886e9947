#pragma once
// Reads the state of a running cluster (topology/cluster) through the Kafka protocol, so that the
// same commands work with Sealane and with Apache Kafka.

#include "common/client/cluster_client.hpp"
#include "common/placement/disk_usage.hpp"
#include "topology/cluster/cluster_state.hpp"

#include <map>

namespace sealane::topology {

// Brokers, partitions, what is being moved, the quorum (a quorum that does not answer is part of
// the state, not an error) and min.insync.replicas of every topic. `access` is the flag that names
// the cluster in suggested commands.
[[nodiscard]] runtime::Task<Result<ClusterState>> read_cluster_state(
    client::ClusterClient& cluster, std::string access, Instant deadline
);

// A tiered partition at one replica. Segments that are in both places count in both sizes.
struct TieredSizes {
    Offset local_start = kNoOffset;
    std::int64_t local_bytes = 0;
    std::int64_t remote_bytes = 0;
};

// What each live broker has on disk.
struct BrokerDisk {
    std::int64_t used_bytes = 0;
    std::int64_t free_bytes = -1;  // -1: not told
    std::map<TopicPartition, std::int64_t> sizes;
    std::map<TopicPartition, TieredSizes> tiered = {};
};
// Empty if the partition is not tiered, or if the broker did not answer.
[[nodiscard]] std::optional<TieredSizes> tiered_sizes_at(
    const std::map<BrokerId, BrokerDisk>& disks, BrokerId broker, const TopicPartition& partition
);
[[nodiscard]] placement::DiskUsage disk_usage_of(const std::map<BrokerId, BrokerDisk>& disks);
// Brokers that do not answer are left out.
[[nodiscard]] runtime::Task<std::map<BrokerId, BrokerDisk>> read_disks(
    client::ClusterClient& cluster, const ClusterState& state, Instant deadline
);

}  // namespace sealane::topology
