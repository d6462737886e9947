#pragma once
// Snapshots and syncs within a segment, which its usual size would never see here.

#include "broker/config/broker_config.hpp"

namespace sealane::simulation {

// In half of the seeds. It takes no draw of its own: every seed keeps the rest of its plan.
inline void snapshot_within_segments(broker::BrokerConfig& config) {
    if (to_ms(config.checkpoint_interval) % 2 != 0) return;
    config.log_snapshot_bytes = static_cast<std::uint64_t>(config.topic_defaults.segment_bytes) / 4;
}

}  // namespace sealane::simulation
