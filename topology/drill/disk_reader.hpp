#pragma once
// Reads how full the standby's disks are, what they still have to receive, and how fast they fill.

#include "topology/cluster/cluster_reader.hpp"
#include "topology/drill/readiness.hpp"
#include "topology/links/cluster_pool.hpp"

namespace sealane::topology {

using PartitionSizes = std::map<TopicPartition, std::int64_t>;

struct ClusterDisks {
    std::map<BrokerId, BrokerDisk>
        of_brokers;        // of all; one that does not answer has no free_bytes
    PartitionSizes sizes;  // of the largest replica
    bool complete = false;
};

struct DiskFacts {
    ClusterDisks standby;
    ClusterDisks primary;  // with the sizes of the link's topics only
    Result<std::map<TopicPartition, PartitionGrowth>> growth;
};

[[nodiscard]] runtime::Task<DiskFacts> read_disk_facts(
    ClusterPool& pool, const Link& link, Instant deadline
);
[[nodiscard]] ReadinessCheck judge_standby_disks(const Link& link, const DiskFacts& facts);

}  // namespace sealane::topology
