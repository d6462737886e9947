#pragma once
// The time that the nodes of a cluster agree on. Retention and compaction never use a later one, so
// one wrong clock deletes no record early.

#include "broker/stepdown/node_view.hpp"

namespace sealane::broker {

// How far this node's clock is ahead of the median of all nodes that report theirs. Of two medians,
// the earlier one counts. Negative: it is behind. A difference of a few seconds is returned as 0.
[[nodiscard]] std::int64_t clock_skew_ms(const NodeViews& nodes);

}  // namespace sealane::broker
