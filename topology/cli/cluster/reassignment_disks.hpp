#pragma once
// Puts the replicas of a reassignment plan into the data directories that the plan names.

#include "topology/cli/cluster/reassignment_file.hpp"
#include "topology/cli/cluster_session.hpp"
#include "topology/cli/output.hpp"

namespace sealane::topology {

// The replicas that are not where a plan wants them, or are moving away from there.
struct DirectoryChanges {
    ReplicaDirectories to;
    ReplicaDirectories from;         // without the replicas that their broker does not have yet
    ReplicaDirectories unrequested;  // the part of `to` that is not moving there

    [[nodiscard]] std::set<TopicPartition> partitions() const;
};

// Fails if a broker lacks a wanted directory.
[[nodiscard]] runtime::Task<Result<DirectoryChanges>> read_directory_changes(
    ClusterSession& session, const ReplicaDirectories& wanted
);
// Returns where the replicas that are moving between disks still are. Requesting that cancels the
// moves.
[[nodiscard]] runtime::Task<Result<ReplicaDirectories>> read_moving_replicas(ClusterSession& session
);
// A broker that does not have a replica yet will create it in the wanted directory.
[[nodiscard]] runtime::Task<Status> request_directories(
    ClusterSession& session, const ReplicaDirectories& wanted
);
// Waits until every replica is there. Call it when the replicas are on their brokers.
[[nodiscard]] runtime::Task<Status> await_directories(
    ClusterSession& session, const ReplicaDirectories& wanted, Progress& progress, Instant deadline
);

}  // namespace sealane::topology
