#pragma once
// Which mirrors run a link that several hosts may carry (`standby`). They are the members of a
// group at its target, whose leader carries.

#include "common/client/cluster_client.hpp"
#include "topology/judge/link_facts.hpp"

#include <string>
#include <vector>

namespace sealane::topology {

// The leading one is first. None: no mirror runs, or nobody can be asked.
[[nodiscard]] runtime::Task<std::vector<LinkMirror>> link_mirrors(
    client::ClusterClient& target, std::string link, Instant deadline
);

// "10.0.0.1 is active, 10.0.0.2 is on standby"
[[nodiscard]] std::string mirrors_text(const std::vector<LinkMirror>& mirrors);

}  // namespace sealane::topology
