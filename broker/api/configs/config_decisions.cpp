#include "broker/api/configs/config_decisions.hpp"

#include "broker/metadata/dynamic_config.hpp"
#include "broker/metadata/group_configs.hpp"
#include "common/config/ineffective_settings.hpp"
#include "common/config/revision_keys.hpp"

#include <algorithm>
#include <set>

namespace sealane::broker {
namespace {

using Synonym = kafka::DescribeConfigsResponse::DescribeConfigsSynonym;

constexpr std::int8_t number(ConfigSource source) {
    return static_cast<std::int8_t>(source);
}

bool wanted(const DescribeOptions& options, std::string_view key) {
    return options.keys.empty() || std::ranges::find(options.keys, key) != options.keys.end();
}

Synonym synonym(std::string_view name, std::optional<std::string> value, ConfigSource source) {
    Synonym made;
    made.name = name;
    made.value = std::move(value);
    made.source = number(source);
    return made;
}

// What is set under the key, as the name that is asked for counts it.
void add_override(
    std::vector<Synonym>& chain,
    const ConfigOverrides& overrides,
    std::string_view key,
    const NamedSetting& shown_as,
    ConfigSource source
) {
    const auto found = overrides.find(key);
    if (found == overrides.end()) return;
    const auto value = parse_value(*shown_as.setting, found->second);
    chain.push_back(
        synonym(shown_as.name.name, value ? text_of(shown_as, *value) : found->second, source)
    );
}

// The first of the chain is what holds; the chain itself is shown on request.
DescribedConfig shown(
    const NamedSetting& named, std::vector<Synonym> chain, const DescribeOptions& options
) {
    DescribedConfig config;
    config.name = named.name.name;
    config.value = chain.front().value;
    config.config_source = chain.front().source;
    config.is_default = config.config_source == number(ConfigSource::kDefault);
    config.config_type = static_cast<std::int8_t>(named.setting->type);
    if (options.synonyms) config.synonyms = std::move(chain);
    config.documentation.reset();
    if (options.documentation) config.documentation = named.setting->meaning;
    return config;
}

// These keys have no row in the table of settings, and are described only where they are set.
void add_stored_kafka_keys(
    std::vector<DescribedConfig>& configs,
    const ConfigLayers& layers,
    const DescribeOptions& options
) {
    static constexpr Setting kStored{.meaning = "Accepted without effect."};
    for (const config::IneffectiveSetting& one : config::kIneffectiveSettings) {
        if (one.resource != config::SettingOf::kBroker || !wanted(options, one.name) ||
            find_broker_setting(one.name) != nullptr)
            continue;
        const NamedSetting named{{one.name}, &kStored};
        std::vector<Synonym> chain;
        add_override(chain, layers.own, one.name, named, ConfigSource::kBroker);
        add_override(chain, layers.everywhere, one.name, named, ConfigSource::kAllBrokers);
        if (!chain.empty()) configs.push_back(shown(named, std::move(chain), options));
    }
}

std::vector<std::string> items(std::string_view list) {
    std::vector<std::string> found;
    while (!list.empty()) {
        const auto comma = list.find(',');
        std::string_view item = list.substr(0, comma);
        while (item.starts_with(' ')) item.remove_prefix(1);
        while (item.ends_with(' ')) item.remove_suffix(1);
        if (!item.empty()) found.emplace_back(item);
        list = comma == std::string_view::npos ? "" : list.substr(comma + 1);
    }
    return found;
}

std::string comma_list(const std::vector<std::string>& list) {
    std::string text;
    for (const std::string& item : list) text += (text.empty() ? "" : ",") + item;
    return text;
}

// Append or subtract on a list key, from the override or else the default.
Result<std::string> changed_list(const ConfigOverrides& before, const ConfigEdit& edit) {
    const Setting* setting = find_topic_setting(edit.key);
    if (const NamedSetting* named = find_broker_setting(edit.key); setting == nullptr && named)
        setting = named->setting;
    if (setting == nullptr) setting = find_group_setting(edit.key);
    if (setting == nullptr || setting->type != ConfigType::kList) {
        return fail(
            ErrorCode::kInvalidConfig,
            "Can't append to or subtract from " + edit.key + ": it is not a list"
        );
    }
    const auto old = before.find(edit.key);
    auto list = items(old == before.end() ? text_of(*setting, TopicConfig{}) : old->second);
    const bool append = edit.kind == static_cast<std::int8_t>(ConfigEdit::Kind::kAppend);
    for (const std::string& item : items(*edit.value)) {
        std::erase(list, item);
        if (append) list.push_back(item);
    }
    return comma_list(list);
}

Result<std::optional<std::string>> edited_value(
    const ConfigOverrides& before, const ConfigEdit& edit
) {
    using Kind = ConfigEdit::Kind;
    if (edit.kind < 0 || edit.kind > static_cast<std::int8_t>(Kind::kSubtract))
        return fail(ErrorCode::kInvalidRequest, "Unknown operation for " + edit.key);
    const auto kind = static_cast<Kind>(edit.kind);
    if (kind == Kind::kDelete) return std::optional<std::string>();
    if (!edit.value)
        return fail(ErrorCode::kInvalidRequest, "Null value not supported for " + edit.key);
    if (kind == Kind::kSet) return edit.value;
    SEALANE_TRY(std::string list, changed_list(before, edit));
    return std::optional<std::string>(std::move(list));
}

std::unexpected<Error> twice(const std::string& key) {
    return fail(ErrorCode::kInvalidRequest, "Duplicate config key " + key);
}

}  // namespace

BrokerConfig with_replicas(BrokerConfig config, std::int16_t by_default) {
    for (std::int16_t* factor :
         {&config.cluster.default_replication_factor,
          &config.offsets_topic_replication_factor,
          &config.transactions_topic_replication_factor}) {
        if (*factor == -1) *factor = by_default;
    }
    return config;
}

std::vector<DescribedConfig> describe_topic_configs(
    const ConfigLayers& layers, const ConfigOverrides& overrides, const DescribeOptions& options
) {
    std::vector<DescribedConfig> configs;
    const TopicConfig defaults;
    for (const Setting* setting : topic_settings()) {
        if (!wanted(options, setting->topic)) continue;
        const std::string_view key = setting->broker[0].name;
        const NamedSetting of_topic{{setting->topic}, setting};
        const NamedSetting of_broker{{key.empty() ? setting->topic : key}, setting};
        std::vector<Synonym> chain;
        add_override(chain, overrides, setting->topic, of_topic, ConfigSource::kTopic);
        add_override(chain, layers.everywhere, key, of_broker, ConfigSource::kAllBrokers);
        const std::string fallback = text_of(*setting, defaults);
        std::string here = text_of(*setting, layers.file.topic_defaults);
        if (here != fallback)
            chain.push_back(
                synonym(of_broker.name.name, std::move(here), ConfigSource::kStaticBroker)
            );
        chain.push_back(synonym(of_broker.name.name, fallback, ConfigSource::kDefault));
        if (setting->legacy && chain.size() == 1) continue;
        configs.push_back(shown(of_topic, std::move(chain), options));
    }
    return configs;
}

std::vector<DescribedConfig> describe_broker_configs(
    const ConfigLayers& layers, const DescribeOptions& options
) {
    std::vector<DescribedConfig> configs;
    for (const NamedSetting& named : broker_settings()) {
        if (!wanted(options, named.name.name)) continue;
        const std::string_view key = named.setting->broker[0].name;
        std::vector<Synonym> chain;
        add_override(chain, layers.own, key, named, ConfigSource::kBroker);
        add_override(chain, layers.everywhere, key, named, ConfigSource::kAllBrokers);
        const auto fallback = text_of(named, layers.defaults);
        auto here = text_of(named, layers.file);
        if (here != fallback || named.setting->required)
            chain.push_back(synonym(named.name.name, std::move(here), ConfigSource::kStaticBroker));
        chain.push_back(synonym(named.name.name, fallback, ConfigSource::kDefault));
        if (named.setting->legacy && chain.size() == 1) continue;
        DescribedConfig described = shown(named, std::move(chain), options);
        described.read_only = !is_dynamic(named);
        configs.push_back(std::move(described));
    }
    add_stored_kafka_keys(configs, layers, options);
    return configs;
}

std::vector<DescribedConfig> describe_group_configs(
    const Image& image,
    const BrokerConfig& broker,
    std::string_view group,
    const DescribeOptions& options
) {
    const ConfigOverrides own = own_group_configs(image, group);
    const ConfigOverrides inherited = inherited_group_configs(image, group);
    const ConfigOverrides all = group_configs(image, group);
    std::vector<DescribedConfig> configs;
    for (const Setting& setting : per_group_settings()) {
        const std::string_view key = setting.name();
        if (!wanted(options, key)) continue;
        const NamedSetting named{{key}, &setting};
        std::vector<Synonym> chain;
        add_override(chain, own, key, named, ConfigSource::kGroup);
        add_override(chain, inherited, key, named, ConfigSource::kAllBrokers);
        const NamedSetting* const of_broker = find_broker_setting("group." + std::string(key));
        if (of_broker != nullptr && text_of(*of_broker, broker) != setting.unkept)
            chain.push_back(synonym(
                of_broker->name.name, text_of(*of_broker, broker), ConfigSource::kStaticBroker
            ));
        chain.push_back(synonym(key, std::string(setting.unkept), ConfigSource::kDefault));
        DescribedConfig& config = configs.emplace_back(shown(named, std::move(chain), options));
        if (const auto capped = bounded_group_value(broker, all, key))
            config.value = std::to_string(*capped);
    }
    return configs;
}

std::vector<DescribedConfig> describe_all_brokers(
    const ConfigLayers& layers, const DescribeOptions& options
) {
    const ConfigOverrides none;
    const ConfigLayers shared{
        .file = layers.file,
        .everywhere = layers.everywhere,
        .own = none,
        .defaults = layers.defaults,
    };
    std::vector<DescribedConfig> configs;
    for (DescribedConfig& config : describe_broker_configs(shared, options)) {
        if (layers.everywhere.contains(config.name)) configs.push_back(std::move(config));
    }
    if (std::ranges::count(options.keys, config::kRevisionKeyPrefix) == 0) return configs;
    for (const auto& [key, value] : layers.everywhere) {
        if (!config::is_revision_key(key)) continue;
        DescribedConfig& part = configs.emplace_back();
        part.name = key;
        part.value = value;
        part.config_source = number(ConfigSource::kAllBrokers);
    }
    return configs;
}

Result<ConfigChanges> edited(const ConfigOverrides& before, const std::vector<ConfigEdit>& edits) {
    ConfigChanges changes;
    for (const ConfigEdit& edit : edits) {
        SEALANE_TRY(auto value, edited_value(before, edit));
        if (!changes.emplace(edit.key, std::move(value)).second) return twice(edit.key);
    }
    return changes;
}

Result<ConfigChanges> replaced(
    const ConfigOverrides& before, const std::vector<ConfigEdit>& values
) {
    ConfigChanges changes;
    for (const ConfigEdit& value : values) {
        if (!value.value)
            return fail(ErrorCode::kInvalidRequest, "Null value not supported for " + value.key);
        if (!changes.emplace(value.key, value.value).second) return twice(value.key);
    }
    for (const auto& [key, value] : before)
        if (!config::is_revision_key(key)) changes.emplace(key, std::nullopt);
    return changes;
}

}  // namespace sealane::broker
