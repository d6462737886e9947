#pragma once
// The copy of the applied revision in the metadata of a cluster that has no hosts to keep it.

#include "common/client/cluster_client.hpp"

namespace sealane::topology {

// The settings whose names begin with config::kRevisionKeyPrefix.
[[nodiscard]] runtime::Task<Result<std::map<std::string, std::string>>> read_revision_keys(
    client::ClusterClient& cluster, Instant deadline
);
// The text is empty if the cluster has no copy.
[[nodiscard]] runtime::Task<Result<std::string>> read_cluster_revision(
    client::ClusterClient& cluster, Instant deadline
);
// Brokers before version 0.4.0 refuse it with kInvalidRequest.
[[nodiscard]] runtime::Task<Status> write_cluster_revision(
    client::ClusterClient& cluster, std::string record, Instant deadline
);

}  // namespace sealane::topology
