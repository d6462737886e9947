#pragma once
// Snapshots within a segment and a full journal, which the usual limits would never give here.

#include "broker/config/broker_config.hpp"

#include <array>

namespace sealane::simulation {

// It takes no draw of its own: every seed keeps the rest of its plan.
inline void shrink_log_limits(broker::BrokerConfig& config) {
    // No journal, one file, which is often full, and a few files.
    const std::array<std::int64_t, 5> limits{
        0, 64 << 10, 256 << 10, config.journal_bytes, config.journal_bytes
    };
    config.journal_bytes =
        limits.at(static_cast<std::size_t>(to_ms(config.checkpoint_interval)) % limits.size());
    if (to_ms(config.checkpoint_interval) % 2 != 0) return;
    config.log_snapshot_bytes = static_cast<std::uint64_t>(config.topic_defaults.segment_bytes) / 4;
}

}  // namespace sealane::simulation
