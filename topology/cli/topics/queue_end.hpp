#pragma once
// Decides when `topic consume --share --exit` ends. An idle member has not shown that the queue is
// empty: other members, also dead ones, may hold records or have their partitions.

#include "common/client/share_consumer.hpp"
#include "topology/cli/cluster_session.hpp"

namespace sealane::topology {

class QueueEnd {
 public:
    QueueEnd(ClusterSession& session, std::set<std::string> topics);

    // Takes the outcome of the member's poll that began at `asked`. Fails after --timeout without
    // progress.
    [[nodiscard]] runtime::Task<Result<bool>> is_reached(
        const client::ShareConsumer& member, Instant asked, std::size_t acquired
    );

 private:
    // Fails with what may be left.
    [[nodiscard]] runtime::Task<Status> check_is_empty(Instant deadline);
    [[nodiscard]] runtime::Task<Status> check_partitions_without_start(
        std::set<TopicPartition> partitions, Instant deadline
    );
    [[nodiscard]] Instant now() const { return session_.context.world.now(); }

    ClusterSession& session_;
    std::set<std::string> topics_;
    Instant idle_since_;
    Instant give_up_at_;
    std::set<TopicPartition> assigned_;
    std::int64_t lag_ = 0;
    Status unblocked_;  // the last check for open transactions
};

}  // namespace sealane::topology
