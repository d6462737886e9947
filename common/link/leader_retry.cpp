#include "common/link/leader_retry.hpp"

namespace sealane::client {

using runtime::Task;

Task<bool> await_other_leader(
    ClusterClient& cluster, TopicPartition partition, ErrorCode failure, Instant limit
) {
    constexpr Duration kPause = 100ms;
    if (!is_retriable(failure) || failure == ErrorCode::kUnknownTopicOrPartition) co_return false;
    cluster.leader_changed(partition);
    const bool has_moved = failure == ErrorCode::kNotLeaderOrFollower ||
                           failure == ErrorCode::kFencedLeaderEpoch ||
                           failure == ErrorCode::kUnknownLeaderEpoch;
    if (!has_moved || cluster.world().now() + kPause >= limit) co_return false;
    co_return co_await cluster.pause(kPause);
}

Task<Result<EpochEnd>> read_epoch_end(
    ClusterClient& cluster, TopicPartition partition, LeaderEpoch epoch, Instant deadline
) {
    const auto attempt = [&](Leader leader) -> Task<Result<EpochEnd>> {
        std::map<TopicPartition, LeaderEpoch> asked{{partition, epoch}};
        const auto ends = co_await epoch_ends(cluster, leader.broker, std::move(asked), deadline);
        co_return ends.at(partition);
    };
    co_return co_await retry_at_leader(cluster, partition, deadline, attempt);
}

}  // namespace sealane::client
