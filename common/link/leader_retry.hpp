#pragma once
// Requests for one partition that outlast a change of its leader. Leaders move right after a
// cluster has started, which is when recovery commands run.

#include "common/client/cluster_client.hpp"
#include "common/client/log_extents.hpp"

#include <type_traits>

namespace sealane::client {

// A partition that no broker admits to lead for this long is reported, whatever the deadline.
inline constexpr Duration kLeaderChangeTimeout = 10s;

// Notes a failed request for the partition. Returns true, after a pause, if another leader may
// answer it before `limit`.
[[nodiscard]] runtime::Task<bool> await_other_leader(
    ClusterClient& cluster, TopicPartition partition, ErrorCode failure, Instant limit
);

// `attempt` takes a Leader, and returns a Task of a Result. It runs again whenever that broker
// refuses because it does not lead the partition.
template <class Attempt>
[[nodiscard]] std::invoke_result_t<Attempt, Leader> retry_at_leader(
    ClusterClient& cluster, TopicPartition partition, Instant deadline, Attempt attempt
) {
    const Instant limit = std::min(deadline, cluster.world().now() + kLeaderChangeTimeout);
    while (true) {
        SEALANE_CO_TRY(const Leader leader, co_await cluster.leader(partition, deadline));
        auto result = co_await attempt(leader);
        if (result) co_return result;
        if (!co_await await_other_leader(cluster, partition, result.error().code(), limit))
            co_return result;
    }
}

// Where that leader epoch ends in the partition's log.
[[nodiscard]] runtime::Task<Result<EpochEnd>> read_epoch_end(
    ClusterClient& cluster, TopicPartition partition, LeaderEpoch epoch, Instant deadline
);

}  // namespace sealane::client
