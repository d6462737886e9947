#pragma once
// What the cluster's metadata says about restarting one node: whether its replicas have caught up
// since its last restart, and what would stop if it were stopped now.

#include "broker/config/topic_config.hpp"
#include "broker/metadata/image.hpp"
#include "common/kafka/messages/quorum.hpp"

#include <string>
#include <vector>

namespace sealane::broker {

// The node's replicas that are not in the ISR. Replicas that a reassignment is adding do not count,
// and neither do those without a leader to catch up with, so that a cluster can start from cold.
[[nodiscard]] std::vector<TopicPartition> replicas_out_of_sync(const Image& image, BrokerId node);

// Partitions that would fall below min.insync.replicas or lose their leader without the node.
struct RestartImpact {
    std::vector<TopicPartition> wait_for;     // safe when their other replicas are in sync again
    std::vector<TopicPartition> unavoidable;  // they have too few replicas to spare one
};
[[nodiscard]] RestartImpact restart_impact(
    const Image& image, const TopicConfig& defaults, BrokerId node
);

// The voters that the metadata quorum has to get back before it can spare the node. Empty when it
// can spare the node now, or never can (one or two voters).
[[nodiscard]] std::vector<BrokerId> voters_to_wait_for(
    const kafka::DescribeQuorumResponse::PartitionData& quorum, const Image& image, BrokerId node
);

// "7 partitions (a-0, a-1, a-2, a-3, a-4 and 2 more)"
[[nodiscard]] std::string name_partitions(const std::vector<TopicPartition>& partitions);

}  // namespace sealane::broker
