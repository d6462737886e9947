#pragma once
// Where a partition stood at a recent failover that may have lost data. A decider.

#include "broker/failover/link_state.hpp"

namespace sealane::broker {

// As Services::end_at_recent_failover.
[[nodiscard]] std::optional<Offset> end_at_recent_failover(
    const LinkTable& links, const TopicPartition& partition, WallTime now
);

}  // namespace sealane::broker
