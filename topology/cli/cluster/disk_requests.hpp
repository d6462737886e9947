#pragma once
// Reads a broker's description of its data directories, and asks it to change them.

#include "common/client/admin_cluster.hpp"
#include "common/kafka/messages/log_dirs.hpp"
#include "topology/cli/cluster_session.hpp"
#include "topology/cluster/disk_moves.hpp"

namespace sealane::topology {

inline constexpr Duration kDiskRequestTimeout = 60s;

// Returns their sizes. `is_future` selects the replicas that are moving there.
[[nodiscard]] std::map<TopicPartition, std::int64_t> replicas_in_directory(
    const client::LogDirDescription& directory, bool is_future = false
);
// Returns `path` as the broker spells it. kNotFound names the directories that exist.
[[nodiscard]] Result<std::string> spelling_of_directory(
    BrokerId broker,
    const std::vector<client::LogDirDescription>& directories,
    const std::string& path
);

[[nodiscard]] kafka::AlterReplicaLogDirsRequest request_for_moves(const DiskMoves& moves);
[[nodiscard]] runtime::Task<Status> alter_log_dirs(
    ClusterSession& session, BrokerId broker, kafka::AlterReplicaLogDirsRequest request
);
// Returns " (REASON)" if the broker reports a move that is blocked, and is empty otherwise.
[[nodiscard]] runtime::Task<std::string> obstacle_of_moves(
    ClusterSession& session, BrokerId broker
);

}  // namespace sealane::topology
