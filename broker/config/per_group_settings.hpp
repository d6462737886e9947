#pragma once
// The settings that a single group can have. Those without effect are stored, so that they
// survive replication from Apache Kafka and back.

#include "broker/config/settings.hpp"
#include "broker/config/share_reset.hpp"

namespace sealane::broker {

inline constexpr std::int8_t kGroupResource = 32;
inline constexpr std::string_view kGroupSessionSetting = "consumer.session.timeout.ms";
inline constexpr std::string_view kGroupHeartbeatSetting = "consumer.heartbeat.interval.ms";

// Setting::name() is the key, and Setting::unkept is Kafka's default.
[[nodiscard]] std::span<const Setting> per_group_settings();
// Returns null if there is no such setting.
[[nodiscard]] const Setting* find_group_setting(std::string_view key);

// Returns the value as it is stored, or kInvalidConfig.
[[nodiscard]] Result<std::string> checked_group_value(
    const BrokerConfig& broker, std::string_view key, std::string_view value
);
// The value in effect of a number that the broker's settings bound, or nothing for any other key.
// As in Kafka, a stored value is capped if the bounds have changed since it was set.
[[nodiscard]] std::optional<std::int32_t> bounded_group_value(
    const BrokerConfig& broker, const ConfigOverrides& settings, std::string_view key
);
// Fails with kInvalidConfig unless each protocol's heartbeats are more frequent than its timeout.
[[nodiscard]] Status check_group_timeouts(
    const BrokerConfig& broker, const ConfigOverrides& settings
);

struct GroupTimeouts {
    std::int32_t session_ms = 0;
    std::int32_t heartbeat_ms = 0;
};
[[nodiscard]] GroupTimeouts group_timeouts(
    const BrokerConfig& broker, const ConfigOverrides& settings
);

struct ShareSettings {
    GroupTimeouts timeouts;
    std::int32_t lock_duration_ms = 0;
    std::int32_t delivery_limit = 0;
    std::int32_t max_locks = 0;
    bool reads_committed = false;
    bool allows_renewal = true;
    ShareReset reset;
};
[[nodiscard]] ShareSettings share_settings(
    const BrokerConfig& broker, const ConfigOverrides& settings
);

}  // namespace sealane::broker
