#include "broker/config/settings.hpp"

#include <algorithm>

namespace sealane::broker {

namespace {

std::vector<const Setting*> all_of_topics() {
    std::vector<const Setting*> all;
    for (const Setting& setting : topic_rows()) all.push_back(&setting);
    std::ranges::sort(all, {}, &Setting::topic);
    return all;
}

std::string_view name_of(const NamedSetting& named) {
    return named.name.name;
}

std::vector<NamedSetting> all_of_brokers() {
    std::vector<NamedSetting> all;
    for (const auto& rows : all_rows()) {
        for (const Setting& setting : rows) {
            for (const BrokerName& name : setting.broker) {
                if (!name.name.empty()) all.push_back({name, &setting});
            }
        }
    }
    std::ranges::sort(all, {}, name_of);
    return all;
}

}  // namespace

std::vector<std::span<const Setting>> all_rows() {
    return {topic_rows(), node_rows(), cluster_rows(), group_rows(), tier_rows()};
}

std::span<const Setting* const> topic_settings() {
    static const std::vector<const Setting*> all = all_of_topics();
    return all;
}

std::span<const NamedSetting> broker_settings() {
    static const std::vector<NamedSetting> all = all_of_brokers();
    return all;
}

const Setting* find_topic_setting(std::string_view name) {
    const auto all = topic_settings();
    const auto found = std::ranges::lower_bound(all, name, {}, &Setting::topic);
    return found == all.end() || (*found)->topic != name ? nullptr : *found;
}

const NamedSetting* find_broker_setting(std::string_view name) {
    const auto all = broker_settings();
    const auto found = std::ranges::lower_bound(all, name, {}, name_of);
    return found == all.end() || name_of(*found) != name ? nullptr : &*found;
}

std::string text_of(const Setting& setting, const TopicConfig& config) {
    const auto load = setting.place.topic.load;
    return load == nullptr ? std::string(setting.unkept) : to_text(setting, load(config));
}

std::optional<std::string> text_of(const NamedSetting& named, SettingValue value) {
    if (auto* number = std::get_if<std::int64_t>(&value); number != nullptr && *number > 0) {
        if (*number % named.name.factor != 0) return std::nullopt;
        *number /= named.name.factor;
    }
    return to_text(*named.setting, value);
}

std::optional<std::string> text_of(const NamedSetting& named, const BrokerConfig& config) {
    const auto load = named.setting->place.broker.load;
    if (load == nullptr) return std::string(named.setting->unkept);
    return text_of(named, load(config));
}

}  // namespace sealane::broker
