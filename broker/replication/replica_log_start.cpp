// How a follower frees space while its disk is full. It does not fetch then, or cannot append what
// it fetches, so it asks for the leader's log start offset instead.

#include "broker/replication/replica_fetcher.hpp"
#include "common/kafka/messages/list_offsets.hpp"

#include <algorithm>
#include <vector>

namespace sealane::broker {

using runtime::Task;

Task<void> ReplicaFetcher::follow_log_starts() {
    constexpr std::size_t kPartitionsPerRequest = 1000;
    std::vector<std::vector<Asked>> requests;
    for (const auto& [key, followed] : followed_) {
        const Partition& partition = *followed.partition;
        if (followed.insync || partition.closed() || partition.log().offline_cause()) continue;
        if (!partition.disk_full() || partition.log_start() == partition.log_end()) continue;
        if (requests.empty() || requests.back().size() == kPartitionsPerRequest)
            requests.emplace_back();
        requests.back().push_back({key, followed.partition, partition.leader_epoch()});
    }
    for (const std::vector<Asked>& asked : requests) {
        if (tasks_.stopping()) co_return;
        const Offsets starts = co_await ask_offsets(asked, kafka::kEarliestTimestamp);
        for (const Asked& one : asked) {
            const auto start = starts.find(one.partition->id());
            if (start == starts.end() || tasks_.stopping()) continue;
            settle(one.key, co_await follow_log_start(one, start->second));
        }
    }
}

Task<Status> ReplicaFetcher::follow_log_start(Asked asked, Offset start) {
    Partition& partition = *asked.partition;
    if (partition.closed() || partition.leader_epoch() != asked.epoch) co_return Status{};
    if (partition.history().awaits_comparison()) co_return Status{};
    SEALANE_CO_CHECK(co_await partition.take_bounds(
        partition.high_watermark(), std::min(start, partition.log_end()), asked.epoch
    ));
    // When all disks are full, the last records are never committed, and they keep their whole
    // segment on every replica. The leader then deletes up to its high watermark. A follower whose
    // remaining records are all uncommitted and expired drops them and fetches them again later.
    // A replica that the leader counts on keeps them, because the leader may commit them meanwhile.
    if (start < partition.high_watermark() || start >= partition.log_end()) co_return Status{};
    SEALANE_CO_TRY(
        const Offset expired, co_await partition.log().expired_end(context_.replicas.cleanup_time())
    );
    if (partition.closed() || partition.leader_epoch() != asked.epoch) co_return Status{};
    const Followed* followed = find(asked.key);
    if (followed == nullptr || followed->needed || expired < partition.log_end())
        co_return Status{};
    partition.release_tail({asked.epoch, start, partition.log_end()});
    co_return co_await step(asked.partition, {FollowerStep::Kind::kRestart, start});
}

}  // namespace sealane::broker
