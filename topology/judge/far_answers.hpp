#pragma once
// A pair and its far standby hold the same topics, so their answers depend on each other.

#include "topology/judge/status_answer.hpp"

namespace sealane::topology {

// Corrects each pair's answer if its far standby has taken over, or is the only cluster left.
void reconcile_far_answers(const Topology& topology, std::vector<StatusAnswer>& answers);

// Names the unfenced cluster. Does nothing unless `link`, a far link or a failback link, leads from
// the answer's primary.
void refine_far_answer(const LinkStatus& link, StatusAnswer& answer);

// Returns the name of the pair that the link belongs to or fails back to, or an empty string.
[[nodiscard]] std::string pair_served_by(const Topology& topology, const Link& link);

}  // namespace sealane::topology
