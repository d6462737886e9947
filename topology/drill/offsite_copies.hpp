#pragma once
// Whether what a failover needs would survive the loss of the primary's site. A rehearsal sees only
// the host that it runs on, so it can vouch for the files there and for no other copy. Pure.

#include "topology/drill/drill_state.hpp"
#include "topology/model/topology.hpp"

namespace sealane::topology {

// The demo runs on one machine, so it has no other site for its files.
enum class DeploymentKind : std::uint8_t { kOnHosts, kDemo };

struct RehearsalHost {
    std::string name;
    // Domains that outlive the primary, and whose ca.key is not here.
    std::vector<std::string> lacking_ca_keys = {};
    DeploymentKind deployment = DeploymentKind::kOnHosts;
};

[[nodiscard]] std::vector<ReadinessCheck> judge_offsite_copies(
    const Topology& topology, const Link& link, const RehearsalHost& host
);

}  // namespace sealane::topology
