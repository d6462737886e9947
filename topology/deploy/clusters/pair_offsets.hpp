#pragma once
// A pair has its own consumer groups, which end with its listeners. Their offsets are copied to the
// cluster's groups of the same names, so that consumers continue on the ordinary listeners.

#include "common/client/cluster_client.hpp"
#include "topology/base/operation.hpp"

namespace sealane::topology {

// It can be repeated. A group that has members on the ordinary listeners has moved already, and an
// offset never goes back. A standby lists no groups of the pair.
[[nodiscard]] runtime::Task<Status> copy_pair_offsets(
    client::ClusterClient& cluster, std::string pair, ProgressSink& progress, Instant deadline
);

}  // namespace sealane::topology
