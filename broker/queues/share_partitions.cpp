#include "broker/queues/share_partitions.hpp"

namespace sealane::broker::queues {

namespace {
// Each has a claim in the queue that also takes the acknowledgements, even if its group is unknown.
constexpr std::size_t kMostUnloadedShares = 4096;
}  // namespace

Result<SharePartitionPtr> SharePartitions::open(
    const GroupName& group, const PartitionPtr& partition, const ShareSettings& settings
) {
    SEALANE_ASSERT(partition->leads());
    const Key key{group.qualified, {partition->topic_id(), partition->id().partition}};
    if (SharePartitionPtr known = find(key.first, key.second);
        known != nullptr && !known->is_outdated())
        return known;
    if (shard_.unloaded >= kMostUnloadedShares)
        return fail(
            ErrorCode::kKafkaStorageError, "The broker is loading too many share partitions."
        );
    auto fresh = std::make_shared<SharePartition>(shard_, group, partition, settings);
    all_[key] = fresh;
    shard_.services.tasks.spawn_on(partition->owner(), [this, key, fresh] {
        return run(key, fresh);
    });
    return fresh;
}

runtime::Task<void> SharePartitions::run(Key key, SharePartitionPtr one) {
    co_await one->run();
    if (find(key.first, key.second) == one) all_.erase(key);
}

SharePartitionPtr SharePartitions::find(const std::string& group, const TopicIdPartition& partition)
    const {
    const auto found = all_.find({group, partition});
    return found == all_.end() ? nullptr : found->second;
}

void SharePartitions::release(const std::string& group, Holder holder) {
    for (auto at = all_.lower_bound({group, {}}); at != all_.end() && at->first.first == group;
         ++at)
        at->second->release(holder);
}

void SharePartitions::stop() {
    for (const auto& [key, one] : all_)
        one->close({ErrorCode::kNotLeaderOrFollower, "The broker is stopping."});
}

}  // namespace sealane::broker::queues
