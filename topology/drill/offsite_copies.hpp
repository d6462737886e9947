#pragma once
// Whether what a failover needs would survive the loss of the primary's site. A rehearsal sees only
// the host that it runs on, so it can vouch for the files there and for no other copy. Pure.

#include "topology/drill/drill_state.hpp"
#include "topology/model/topology.hpp"

namespace sealane::topology {

struct RehearsalHost {
    std::string name;
    bool lacks_standby_ca_key = false;  // the standby uses TLS, and its domain's ca.key is not here
};

[[nodiscard]] std::vector<ReadinessCheck> judge_offsite_copies(
    const Topology& topology, const Link& link, const RehearsalHost& host
);

}  // namespace sealane::topology
