#include "mirror/mirrormaker/settings.hpp"

#include "common/base/text.hpp"
#include "common/base/words.hpp"
#include "common/config/scalar.hpp"

#include <algorithm>
#include <array>

namespace sealane::mirror::mirrormaker {
namespace {

// The names that Kafka's and Strimzi's documentation give to the providers that Kafka ships.
constexpr auto kUsualProviders = std::to_array<std::pair<std::string_view, std::string_view>>({
    {"env", "EnvVar"},
    {"strimzienv", "EnvVar"},
    {"file", "File"},
    {"strimzifile", "File"},
    {"dir", "Directory"},
    {"directory", "Directory"},
    {"strimzidir", "Directory"},
});

config::NodeEntry scalar_entry(std::string key, std::string value, config::Mark mark) {
    config::NodeEntry entry{std::move(key), mark, {}};
    entry.value.kind = config::Node::Kind::kScalar;
    entry.value.mark = mark;
    entry.value.scalar = std::move(value);
    return entry;
}

}  // namespace

void Settings::overlay(const Settings& other, std::string_view prefix) {
    for (const auto& [key, setting] : other.map_) map_[concat(prefix, key)] = setting;
}

Settings Settings::under(std::string_view prefix) const {
    Settings found;
    for (auto at = map_.lower_bound(prefix); at != map_.end() && at->first.starts_with(prefix);
         ++at)
        found.map_.emplace(at->first.substr(prefix.size()), at->second);
    return found;
}

Settings Settings::only(bool (*keeps)(std::string_view key)) const {
    Settings found;
    for (const auto& entry : map_)
        if (keeps(entry.first)) found.map_.insert(entry);
    return found;
}

Setting* Settings::peek(std::string_view key) const {
    const auto found = map_.find(key);
    return found == map_.end() ? nullptr : found->second;
}

Setting* Settings::use(std::string_view key) const {
    Setting* const setting = peek(key);
    if (setting != nullptr) setting->is_used = true;
    return setting;
}

std::string Settings::text(std::string_view key, std::string_view fallback) const {
    const Setting* const setting = use(key);
    return setting == nullptr ? std::string(fallback) : setting->value;
}

Setting& SettingStore::add(std::string key, std::string_view value, config::Mark mark) {
    std::string name = key;
    return settings_.emplace_back(
        std::move(key), std::move(name), std::string(trimmed(value)), mark
    );
}

Setting& SettingStore::imply(std::string key, std::string_view value, config::Mark mark) {
    Setting& setting = add(std::move(key), value, mark);
    setting.is_used = true;
    return setting;
}

Settings SettingStore::add_all(const config::Node* mapping) {
    using Kind = config::Node::Kind;
    Settings settings;
    if (mapping == nullptr || mapping->kind == Kind::kNull) return settings;
    if (mapping->kind != Kind::kMapping)
        problems_.add(
            mapping->mark, {}, concat("expected keys and values, not ", describe(mapping->kind))
        );
    for (const config::NodeEntry& entry : mapping->entries) {
        if (entry.value.kind == Kind::kNull) continue;
        Setting& setting = add(entry.key, entry.value.scalar, entry.key_mark);
        if (entry.value.kind != Kind::kScalar)
            refuse(setting, concat("expected a value, not ", describe(entry.value.kind)));
        settings.set(entry.key, setting);
    }
    return settings;
}

void SettingStore::resolve_references(
    const config::ProviderSources& sources, bool assumes_usual_providers
) {
    std::string aliases;
    std::map<std::string, std::string> classes;
    if (assumes_usual_providers) {
        for (const auto& [alias, kind] : kUsualProviders) {
            aliases += concat(alias, ",");
            classes[concat("config.providers.", alias, ".class")] =
                concat("org.apache.kafka.common.config.provider.", kind, "ConfigProvider");
        }
    }
    config::Node root;
    root.kind = config::Node::Kind::kMapping;
    std::vector<Setting*> referring;
    for (Setting& setting : settings_) {
        if (setting.name == "config.providers") {
            aliases += setting.value + ",";
            setting.is_used = true;
        } else if (setting.name.starts_with("config.providers.") &&
                   setting.name.ends_with(".class")) {
            classes[setting.name] = setting.value;
            setting.is_used = true;
        } else if (setting.value.contains("${") && !setting.key.starts_with("config.providers")) {
            referring.push_back(&setting);
            root.entries.push_back(scalar_entry(setting.key, setting.value, setting.mark));
        }
    }
    // Without providers, Kafka takes a reference as the text that it is.
    if (aliases.empty()) return;
    root.entries.push_back(scalar_entry("config.providers", aliases, {}));
    for (const auto& [key, name] : classes) root.entries.push_back(scalar_entry(key, name, {}));
    config::resolve_providers(root, sources, problems_);
    for (std::size_t i = 0; i < referring.size(); ++i)
        referring[i]->value = trimmed(root.entries[i].value.scalar);
}

void SettingStore::refuse(Setting& setting, std::string what, std::string fix) {
    if (std::exchange(setting.is_refused, true)) return;
    problems_.add(setting.mark, setting.key, std::move(what), std::move(fix));
}

bool SettingStore::boolean(const Settings& settings, std::string_view key, bool fallback) {
    Setting* const setting = settings.use(key);
    if (setting == nullptr) return fallback;
    const std::string word = lower_case(setting->value);
    if (word != "true" && word != "false")
        refuse(*setting, "'" + setting->value + "' is neither true nor false");
    return word == "true";
}

std::optional<std::int64_t> SettingStore::number(const Settings& settings, std::string_view key) {
    Setting* const setting = settings.peek(key);
    if (setting == nullptr) return std::nullopt;
    if (const auto number = config::parse_int(setting->value)) return *number;
    refuse(*setting, "'" + setting->value + "' is not a whole number");
    return std::nullopt;
}

std::string lower_case(std::string text) {
    for (char& c : text)
        if (c >= 'A' && c <= 'Z') c = static_cast<char>(c - 'A' + 'a');
    return text;
}

std::string_view simple_class_name(std::string_view name) {
    return name.substr(name.rfind('.') + 1);
}

}  // namespace sealane::mirror::mirrormaker
