#pragma once
// Which of a pair's partitions cannot commit at this cluster. A decider.

#include "broker/config/broker_config.hpp"
#include "broker/metadata/cluster_policy.hpp"
#include "broker/metadata/node_faults.hpp"
#include "common/kafka/messages/pair.hpp"

namespace sealane::broker {

struct BlockedPartitions {
    std::string text;  // how many, one of them, and its cause; empty: there is none
    // At least half of the applications' or of the coordinators' partitions. Fewer do not justify
    // moving every client, and the restart of one broker blocks the topics without a second
    // replica.
    bool is_outage = false;
    kafka::PairHealth::Cause cause = {};  // of the partition that `text` names
};

// Leaves out a partition that the controller is about to repair by dropping a failed replica.
[[nodiscard]] BlockedPartitions blocked_partitions_of(
    const PairConfig& pair,
    const Image& image,
    const ClusterPolicy& policy,
    const NodeFaults& faults
);

}  // namespace sealane::broker
