#pragma once
// Makes an observer of the metadata quorum a voter.

#include "common/client/cluster_client.hpp"
#include "topology/cluster/cluster_state.hpp"

namespace sealane::topology {

// `state` must have the quorum. kVoterNotFound: the broker is not a running observer.
[[nodiscard]] runtime::Task<Status> admit_voter(
    client::ClusterClient& cluster, const ClusterState& state, BrokerId broker, Instant deadline
);

}  // namespace sealane::topology
