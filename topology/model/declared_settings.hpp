#pragma once
// The settings that a topology declares for the topics which an aggregate link fills.

#include "topology/model/topology.hpp"

namespace sealane::topology {

// The link's policy, with the partition counts and replicated settings that its target declares. If
// the target is a primary with a standby, a topic may be listed under either cluster.
[[nodiscard]] config::TopicPolicy policy_at_target(const Topology& topology, const Link& link);

}  // namespace sealane::topology
