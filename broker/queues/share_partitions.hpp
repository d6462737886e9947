#pragma once
// SharePartitions: those of one shard, each with its task.

#include "broker/queues/share_partition.hpp"
#include "broker/queues/share_sessions.hpp"

namespace sealane::broker::queues {

using SharePartitionPtr = std::shared_ptr<SharePartition>;

class SharePartitions {
 public:
    explicit SharePartitions(Services& services) : shard_(services) {}

    // This node must lead the partition. It begins to load if it is new. That fails retriably while
    // too many are loading.
    [[nodiscard]] Result<SharePartitionPtr> open(
        const GroupName& group, const PartitionPtr& partition, const ShareSettings& settings
    );
    // Returns null if it is not open.
    [[nodiscard]] SharePartitionPtr find(
        const std::string& group, const TopicIdPartition& partition
    ) const;
    void release(const std::string& group, Holder holder);
    void stop();

    [[nodiscard]] std::size_t size() const { return all_.size(); }
    [[nodiscard]] const WindowTally& tally() const { return shard_.tally; }

 private:
    using Key = std::pair<std::string, TopicIdPartition>;
    [[nodiscard]] runtime::Task<void> run(Key key, SharePartitionPtr one);

    SharePartition::Shard shard_;
    std::map<Key, SharePartitionPtr> all_;
};

}  // namespace sealane::broker::queues
