#pragma once
// Compares the file's `options` with what running brokers report, if their files cannot be read.

#include "topology/deploy/differences.hpp"

namespace sealane::topology {

// Adds the options that a live broker has started with another number or truth value. A broker may
// show other values, such as sizes and lists, in another spelling. Fails if one does not respond.
[[nodiscard]] runtime::Task<Status> find_other_options(
    client::ClusterClient& client,
    const Cluster& cluster,
    const ClusterState& state,
    Differences& found,
    Instant deadline
);

}  // namespace sealane::topology
