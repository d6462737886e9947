#pragma once
// Setting: one row of the table of everything that can be set (settings.hpp). A row has all that is
// to be said of its setting; files, the APIs of Kafka, what changes at run time and the reference
// are made from it. Values travel as SettingValue; `place` says which member keeps one.

#include "broker/config/topic_config.hpp"
#include "common/config/scalar.hpp"

#include <array>
#include <cstdint>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

namespace sealane::broker {

struct BrokerConfig;

// Wire numbers of DescribeConfigs (KIP-133, KIP-569).
enum class ConfigType : std::int8_t {
    kUnknown = 0,
    kBoolean = 1,
    kString = 2,
    kInt = 3,
    kShort = 4,
    kLong = 5,
    kDouble = 6,
    kList = 7,
    kClass = 8,
    kPassword = 9,
};

using SettingValue =
    std::variant<bool, std::int64_t, double, std::string, std::vector<std::string>>;

// Where a C keeps a value. Neither: nowhere. Only `load`: the value follows from others.
template <class C>
struct Slot {
    SettingValue (*load)(const C&) = nullptr;
    Status (*store)(C&, const SettingValue&) = nullptr;
};
struct Place {
    Slot<TopicConfig> topic = {};
    Slot<BrokerConfig> broker = {};  // of a topic's setting: the default for topics
};

// A name in the configuration of brokers, and how many of the setting's own unit one of it counts:
// log.retention.hours has 3,600,000 of log.retention.ms.
struct BrokerName {
    std::string_view name;
    std::int64_t factor = 1;
};

struct Setting {
    std::string_view topic = {};  // its name in the configuration of topics; empty: they have none
    // Names in the configuration of brokers. The first goes before the others, as in Kafka.
    std::array<BrokerName, 3> broker = {};
    ConfigType type = ConfigType::kString;
    config::Unit unit = config::Unit::kNone;
    std::int64_t least = 0;         // of numbers
    std::int64_t most = 0;          // 0: what the type holds
    std::string_view one_of = {};   // the words allowed, separated by '|'; empty: any
    char separator = 0;             // between the items of a list that Kafka calls a string
    bool required = false;          // a broker's file must have it
    bool dynamic = false;           // may be set at run time, for one broker or for all
    bool cluster_wide = false;      // a dynamic setting that cannot be set for one broker
    bool legacy = false;            // Kafka 4 removed it: accepted, and described only where set
    std::string_view unkept = {};   // the value where no member keeps one
    std::string_view meaning = {};  // a sentence
    Place place = {};

    [[nodiscard]] std::string_view name() const { return topic.empty() ? broker[0].name : topic; }
    [[nodiscard]] bool is_list() const { return type == ConfigType::kList || separator != 0; }
    // Defaults of topics change for all brokers only, because they have to judge replicas alike.
    [[nodiscard]] bool is_default_of_topics() const {
        return !topic.empty() && !broker[0].name.empty();
    }
    [[nodiscard]] bool changes_at_run_time() const { return dynamic || is_default_of_topics(); }
};

// Text as people and programs write it: " 1000 ", "False", "64MiB", "7d". kInvalidConfig says what
// is wrong with it and what is allowed. `factor` as in BrokerName.
[[nodiscard]] Result<SettingValue> parse_value(
    const Setting& setting, std::string_view text, std::int64_t factor = 1
);
[[nodiscard]] Result<SettingValue> check_items(
    const Setting& setting, std::vector<std::string> items
);
// As Kafka's tools show it: "1000", "false", "compact,delete".
[[nodiscard]] std::string to_text(const Setting& setting, const SettingValue& value);
// What parse_value takes, for people: "milliseconds" and "at least -1".
[[nodiscard]] std::string_view kind_of(const Setting& setting);
[[nodiscard]] std::string bounds_of(const Setting& setting);

}  // namespace sealane::broker
