#include "broker/metadata/dynamic_config.hpp"

#include "broker/config/ignored_effects.hpp"
#include "broker/config/kafka_only.hpp"
#include "broker/metadata/auto_balance.hpp"
#include "broker/metadata/file_defaults.hpp"
#include "broker/metadata/partition_change.hpp"
#include "common/config/ineffective_settings.hpp"
#include "common/config/revision_keys.hpp"

namespace sealane::broker {

namespace {

std::unexpected<Error> refused(std::string text) {
    return fail(ErrorCode::kInvalidRequest, std::move(text));
}

// Scripts for Kafka tune its threads and buffers, so those numbers are stored. Any other key might
// be relied on, or hold a secret.
Result<std::string> checked_kafka_key(const std::string& key, std::string_view value) {
    if (!config::why_without_effect(config::SettingOf::kBroker, key).empty()) {
        constexpr Setting kNumber{.type = ConfigType::kDouble, .least = -2};
        if (!parse_value(kNumber, value)) return refused(key + " must be a number");
        return std::string(value);
    }
    if (const std::string_view effect = effect_of_ignoring(key); !effect.empty())
        return refused(key + " is not supported: " + std::string(effect));
    if (key.starts_with("listener.") || key.starts_with("ssl.") || key.starts_with("sasl."))
        return refused(
            key + " cannot be set while brokers run: change their files and restart them"
        );
    if (has_no_meaning_here(key))
        return refused(
            key + " is not supported: it configures a part of Kafka that Sealane does not have"
        );
    return refused("unknown broker config: " + key);
}

// The value as it is kept.
Result<std::string> checked(BrokerId broker, std::string_view key, std::string_view value) {
    if (broker == kNoBroker && config::is_revision_key(key)) return std::string(value);
    const std::string name(key);
    const NamedSetting* named = find_broker_setting(key);
    if (named == nullptr) return checked_kafka_key(name, value);
    const Setting& setting = *named->setting;
    if (!setting.changes_at_run_time()) {
        return refused(
            name + " cannot be set while brokers run: change their files and restart them"
        );
    }
    if (!is_dynamic(*named)) {
        return refused(
            name + " cannot be set while brokers run: set " + std::string(setting.broker[0].name)
        );
    }
    if (broker != kNoBroker && (setting.is_default_of_topics() || setting.cluster_wide)) {
        return refused(
            name +
            " is the same for all brokers: set it for all (sealane without --broker, or "
            "kafka-configs with --entity-default)"
        );
    }
    if (broker == kNoBroker && key == kDrainSetting)
        return refused(name + " cannot be set for all brokers: name the broker to drain");
    const auto parsed = parse_value(setting, value);
    if (parsed) return to_text(setting, *parsed);
    return refused(parsed.error().in(name + "=" + std::string(value)).detail());
}

ConfigOverrides topic_overrides(const ConfigOverrides& of_brokers) {
    ConfigOverrides overrides;
    for (const auto& [key, value] : of_brokers) {
        const NamedSetting* named = find_broker_setting(key);
        if (named != nullptr && named->setting->is_default_of_topics())
            overrides.emplace(named->setting->topic, value);
    }
    return overrides;
}

void settle_topics(
    Records& records, const Image& image, const ClusterPolicy& before, const ClusterPolicy& after
) {
    for (const auto& [name, topic] : image.topics()) {
        const TopicRules rules = rules_of(after, *topic);
        if (rules_of(before, *topic) != rules) settle_topic(records, image, *topic, rules);
    }
}

}  // namespace

bool is_dynamic(const NamedSetting& named) {
    const Setting& setting = *named.setting;
    return setting.changes_at_run_time() && named.name.name == setting.broker[0].name;
}

Result<Records> configure_broker(
    const Image& image, const ClusterPolicy& policy, BrokerId broker, const ConfigChanges& changes
) {
    const bool everywhere = broker == kNoBroker;
    if (!everywhere && image.broker(broker) == nullptr) {
        return fail(
            ErrorCode::kInvalidRequest,
            "broker " + std::to_string(broker.value) + " is not registered"
        );
    }
    const ConfigOverrides& before = image.broker_configs(broker);
    ConfigOverrides after = before;
    ConfigChanges kept = changes;
    for (auto& [key, value] : kept) {
        if (value) {
            SEALANE_TRY(value, checked(broker, key, *value));
            after.insert_or_assign(key, *value);
        } else {
            after.erase(key);
        }
    }
    Records records = config_records(kBrokerResource, config_resource(broker), before, kept);
    if (!everywhere) return records;
    ClusterPolicy next = policy;
    next.topic_defaults = effective_config(
        with_weakest_durability(policy.topic_defaults, image), topic_overrides(after)
    );
    SEALANE_CHECK(check_together(next.topic_defaults));
    settle_topics(records, image, current_policy(policy, image), next);
    return records;
}

TopicConfig topic_defaults(const TopicConfig& from_file, const Image& image) {
    return effective_config(
        with_safest_cleanup(from_file, image), topic_overrides(image.broker_configs(kNoBroker))
    );
}

ClusterPolicy current_policy(const ClusterPolicy& from_file, const Image& image) {
    ClusterPolicy policy = from_file;
    policy.topic_defaults =
        topic_defaults(with_weakest_durability(from_file.topic_defaults, image), image);
    return policy;
}

void renew_settings(BrokerConfig& now, const BrokerConfig& file, const Image& image) {
    const auto set_value = [&](const NamedSetting& named) -> std::optional<SettingValue> {
        for (const BrokerId scope : {file.node_id, kNoBroker}) {
            const ConfigOverrides& configs = image.broker_configs(scope);
            const auto found = configs.find(named.name.name);
            if (found == configs.end()) continue;
            if (auto value = parse_value(*named.setting, found->second)) return *std::move(value);
        }
        return std::nullopt;
    };
    for (const NamedSetting& named : broker_settings()) {
        if (!named.setting->dynamic || !is_dynamic(named)) continue;
        const Slot<BrokerConfig>& place = named.setting->place.broker;
        if (place.store == nullptr) continue;
        (void)place.store(now, set_value(named).value_or(place.load(file)));
    }
    now.topic_defaults = topic_defaults(file.topic_defaults, image);
}

}  // namespace sealane::broker
