#pragma once
// MetadataLoss: limits the harm when the cluster has lost committed metadata. Topic settings may
// have reverted then, and an earlier retention or cleanup policy would delete records on every
// replica. So a broker that has set such metadata aside pauses retention and compaction, first its
// own and then the whole cluster's, until an operator resumes them.

#include "broker/api/services.hpp"

namespace sealane::broker {

class MetadataLoss {
 public:
    explicit MetadataLoss(Services& services) : services_(services) {}

    // Call when this node has become the active controller (metadata/controller_history.hpp).
    void record_epoch();
    // Call before the partitions follow the first image, or one from a snapshot.
    [[nodiscard]] runtime::Task<PartitionTable::History> examine();

    [[nodiscard]] bool pauses_cleanup() const;
    [[nodiscard]] bool pauses_cleanup_of_user_topics() const;
    // The coordinators' topics continue, because the broker chooses their cleanup policy.
    [[nodiscard]] bool pauses_cleanup_of(const Partition& partition) const;

 private:
    [[nodiscard]] runtime::Task<void> report(std::string name);
    [[nodiscard]] runtime::Task<void> remember_suspect_logs();
    [[nodiscard]] runtime::Task<Status> pause_cluster();
    [[nodiscard]] SetAsideStore& store() const {
        return services_.partitions.directory().set_aside_store();
    }

    Services& services_;
    std::size_t unreported_ = 0;
};

// For QuorumConfig::lacks_committed.
[[nodiscard]] bool snapshot_lacks_committed(
    const std::vector<BufferSlice>& snapshot,
    const std::vector<BufferSlice>& own,
    quorum::SnapshotId end
);

}  // namespace sealane::broker
