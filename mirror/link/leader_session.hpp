#pragma once
// A log loses committed records only when its leader restarts or changes. A check of the log
// therefore stays valid for as long as the connection that was open before the check.

#include "common/client/cluster_client.hpp"

namespace sealane::mirror {

struct LeaderSession {
    client::Leader leader;
    std::shared_ptr<client::Connection> connection;

    [[nodiscard]] bool lasts(const client::ClusterClient& cluster, const TopicPartition& partition)
        const {
        // The cache forgets a leader after any error, and nothing is sent until it has one again.
        return connection && connection->is_open() &&
               cluster.metadata().leader(partition).value_or(leader) == leader;
    }

    [[nodiscard]] static runtime::Task<Result<LeaderSession>> open(
        client::ClusterClient& cluster,
        TopicPartition partition,
        client::Lane lane,
        Instant deadline
    ) {
        LeaderSession session;
        SEALANE_CO_TRY(session.leader, co_await cluster.leader(partition, deadline));
        auto opened = co_await cluster.connection(session.leader.broker, lane, deadline);
        if (!opened) cluster.leader_changed(partition);
        SEALANE_CO_TRY(session.connection, std::move(opened));
        co_return session;
    }
};

}  // namespace sealane::mirror
