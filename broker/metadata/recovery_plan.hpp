#pragma once
// The metadata with which a quorum continues after a forced recovery from one survivor. The lost
// voters may have committed changes that the survivor never saw. Decider only.

#include "broker/metadata/image.hpp"
#include "broker/metadata/replica_sets.hpp"

namespace sealane::broker {

struct RecoveryFacts {
    BrokerId survivor;
    BrokerIds lost;                       // voters that do not run with their disks
    std::map<TopicPartition, Uuid> logs;  // the survivor's usable logs, with their topic IDs
    std::int32_t generations = 1;         // recoveries since the image was written, with this one
};

struct RecoveryPlan {
    Image image;
    // Each partition of the image is in one of these four lists.
    std::vector<TopicPartition> in_sync;      // a surviving replica was in the ISR or the ELR
    std::vector<TopicPartition> out_of_sync;  // the survivor has the last replica, which was not
    std::vector<TopicPartition> to_elect;     // other brokers have replicas, and none was
    std::vector<TopicPartition> without_replica;
    // The survivor has the last replica of these, so all its records count as committed.
    std::vector<TopicPartition> last_replicas;
    // The survivor's logs that the image does not assign to it.
    std::vector<TopicPartition> unknown;
};

// Fences every broker, leaves the surviving replicas eligible, and skips the leader epochs and
// partition epochs that the lost voters may have issued. Pauses retention and compaction, whose
// settings may have reverted.
[[nodiscard]] Result<RecoveryPlan> plan_recovery(const Image& image, const RecoveryFacts& facts);

}  // namespace sealane::broker
