#pragma once
// Which mirrors run a link that several hosts may carry (`standby`). They are the members of a
// group at its target, whose leader carries.

#include "common/client/cluster_client.hpp"
#include "topology/judge/link_facts.hpp"

#include <string>
#include <vector>

namespace sealane::topology {

// The leading one is first. The list is empty if no mirror runs.
[[nodiscard]] runtime::Task<Result<std::vector<LinkMirror>>> link_mirrors(
    client::ClusterClient& target, std::string link, Instant deadline
);

}  // namespace sealane::topology
