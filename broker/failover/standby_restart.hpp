#pragma once
// A start from a recent snapshot looks like a restart after a crash. So a standby does not vouch
// for its data after all brokers, or all in-sync replicas of a copy, have restarted, until the pair
// has joined again. Deciders.

#include "broker/failover/sync_table.hpp"

namespace sealane::broker {

inline constexpr std::string_view kStandbyRestartFamily = "standby-restart";

enum class StandbyRestart : std::uint8_t { kChecked, kNeedsJoin, kJoining };

// `link` leads to this cluster.
[[nodiscard]] StandbyRestart standby_restart(const Image& image, const std::string& link);
// Call it for each state of the primary that the standby stores.
[[nodiscard]] Result<Records> record_restart_check(
    const Image& image, const std::string& link, const kafka::SyncState& primary
);
// Makes the standby ask for a join, as if it had restarted.
[[nodiscard]] Records void_restart_check(const Image& image, const std::string& link);

}  // namespace sealane::broker
