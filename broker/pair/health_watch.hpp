#pragma once
// HealthWatch: keeps a pair's BlockedPartitions, and counts anew only when the facts change.

#include "broker/api/services.hpp"
#include "broker/pair/blocked_partitions.hpp"

namespace sealane::broker {

class HealthWatch {
 public:
    HealthWatch(Services& services, const PairConfig& pair) : services_(services), pair_(pair) {}

    [[nodiscard]] const BlockedPartitions& blocked() {
        NodeFaults faults = services_.node_faults();
        if (image_ == services_.metadata.image() && faults == faults_) return blocked_;
        const auto before = std::exchange(image_, services_.metadata.image());
        // A synchronous pair has a new image each second.
        if (before != nullptr && faults == faults_ && has_same_partitions(*before, *image_))
            return blocked_;
        faults_ = std::move(faults);
        return blocked_ = blocked_partitions_of(
                   pair_, *image_, services_.controller_duties.policy(*image_), faults_
               );
    }

 private:
    [[nodiscard]] static bool has_same_partitions(const Image& one, const Image& other) {
        return one.topics() == other.topics() && one.brokers() == other.brokers() &&
               one.broker_configs(kNoBroker) == other.broker_configs(kNoBroker);
    }

    Services& services_;
    const PairConfig& pair_;
    MetadataStore::ImagePtr image_;
    NodeFaults faults_;
    BlockedPartitions blocked_;
};

}  // namespace sealane::broker
