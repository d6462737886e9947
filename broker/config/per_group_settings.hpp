#pragma once
// The settings that a single group can have. Two take effect. The others are stored, so that they
// survive replication from Apache Kafka and back.

#include "broker/config/settings.hpp"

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
    const ConsumerGroupOptions& broker, std::string_view key, std::string_view value
);

struct GroupTimeouts {
    std::int32_t session_ms = 0;
    std::int32_t heartbeat_ms = 0;
};
// As in Kafka, a stored value is capped if the broker's bounds have changed since it was set.
[[nodiscard]] GroupTimeouts group_timeouts(
    const ConsumerGroupOptions& broker, const ConfigOverrides& settings
);

}  // namespace sealane::broker
