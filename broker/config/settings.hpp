#pragma once
// The table of settings: everything that can be set for a topic or a broker, a row each. A new
// setting is a member of TopicConfig or BrokerConfig and a row in one of the files *_settings.cpp.

#include "broker/config/broker_config.hpp"
#include "broker/config/setting.hpp"

#include <span>

namespace sealane::broker {

// Parts of the table, in the order of the reference.
[[nodiscard]] std::span<const Setting> topic_rows();
[[nodiscard]] std::span<const Setting> node_rows();
[[nodiscard]] std::span<const Setting> cluster_rows();
[[nodiscard]] std::span<const Setting> group_rows();
[[nodiscard]] std::span<const Setting> tier_rows();
// All of those, beginning with the topics'.
[[nodiscard]] std::vector<std::span<const Setting>> all_rows();

// A setting under one of the names that brokers have for it.
struct NamedSetting {
    BrokerName name;
    const Setting* setting = nullptr;
};

// What topics and brokers can have, sorted by name.
[[nodiscard]] std::span<const Setting* const> topic_settings();
[[nodiscard]] std::span<const NamedSetting> broker_settings();
// Null when there is no such setting.
[[nodiscard]] const Setting* find_topic_setting(std::string_view name);
[[nodiscard]] const NamedSetting* find_broker_setting(std::string_view name);

// Effective values as text.
[[nodiscard]] std::string text_of(const Setting& setting, const TopicConfig& config);
// Nothing: not a whole number of what the name counts, as 90 minutes are no hours.
[[nodiscard]] std::optional<std::string> text_of(const NamedSetting& named, SettingValue value);
[[nodiscard]] std::optional<std::string> text_of(
    const NamedSetting& named, const BrokerConfig& config
);

// Markdown tables of all settings, for --config_reference and the reference pages.
[[nodiscard]] std::string settings_reference();

}  // namespace sealane::broker
