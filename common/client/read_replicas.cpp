#include "common/client/read_replicas.hpp"

#include <algorithm>

namespace sealane::client {

std::optional<BrokerId> ReadReplicas::of(const TopicPartition& partition) const {
    const auto found = preferred_.find(partition);
    return found == preferred_.end() ? std::nullopt : std::optional(found->second.follower);
}

bool ReadReplicas::is_read(BrokerId follower) const {
    return std::ranges::any_of(preferred_, [follower](const auto& entry) {
        return entry.second.follower == follower;
    });
}

void ReadReplicas::prefer(
    const TopicPartition& partition, Leader leader, BrokerId follower, Instant now
) {
    if (are_welcome(now)) preferred_.insert_or_assign(partition, Preference{leader, follower});
}

void ReadReplicas::suspend(Instant now) {
    preferred_.clear();
    suspended_until_ = now + std::chrono::minutes(1);
}

bool ReadReplicas::drop_outdated(const MetadataCache& metadata, Instant now) {
    if (preferred_.empty() || now < next_look_) return false;
    next_look_ = now + std::chrono::seconds(1);
    const auto is_outdated = [&metadata](const auto& entry) {
        const PartitionInfo* const info = metadata.partition(entry.first);
        return info == nullptr || metadata.leader(entry.first) != entry.second.leader ||
               std::ranges::count(info->in_sync, entry.second.follower) == 0;
    };
    return std::erase_if(preferred_, is_outdated) > 0;
}

}  // namespace sealane::client
