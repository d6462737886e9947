#pragma once
// The settings of a MirrorMaker file. MirrorMaker copies one line of its file into the
// configurations of several connectors and clients, under other keys. A Setting stays one object
// through all of that, so every error and every note names the line that the user wrote.

#include "common/config/problems.hpp"
#include "common/config/providers.hpp"

#include <deque>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace sealane::mirror::mirrormaker {

struct Setting {
    std::string key;   // as the file spells it
    std::string name;  // without the cluster or flow that it is for
    std::string value;
    config::Mark mark;
    bool is_used = false;
    bool is_refused = false;
    std::string note = {};
};

// The configuration of one connector, worker or client. Reading a key marks its Setting as used.
class Settings {
 public:
    using Map = std::map<std::string, Setting*, std::less<>>;

    void set(std::string key, Setting& setting) { map_[std::move(key)] = &setting; }
    void set_if_absent(std::string key, Setting& setting) {
        map_.emplace(std::move(key), &setting);
    }
    // Sets every key of `other`, with `prefix` before it.
    void overlay(const Settings& other, std::string_view prefix = {});
    // The keys that begin with `prefix`, without it.
    [[nodiscard]] Settings under(std::string_view prefix) const;
    [[nodiscard]] Settings only(bool (*keeps)(std::string_view key)) const;

    // Null if the key is absent. `peek` does not mark the setting as used.
    [[nodiscard]] Setting* peek(std::string_view key) const;
    [[nodiscard]] Setting* use(std::string_view key) const;
    [[nodiscard]] std::string text(std::string_view key, std::string_view fallback = {}) const;
    [[nodiscard]] const Map& entries() const { return map_; }

 private:
    Map map_;
};

// Owns the settings of one file, and collects what is wrong with them.
class SettingStore {
 public:
    explicit SettingStore(config::Problems& problems) : problems_(problems) {}

    Setting& add(std::string key, std::string_view value, config::Mark mark);
    // A value that the file implies. It never gets a note for being unused.
    Setting& imply(std::string key, std::string_view value, config::Mark mark);
    // The entries of a YAML or JSON mapping. A null `mapping` has none.
    Settings add_all(const config::Node* mapping);

    // Replaces references such as ${file:PATH:KEY} in all values. `assumes_usual_providers` is for
    // files that lack the worker's configuration, where providers are declared.
    void resolve_references(const config::ProviderSources& sources, bool assumes_usual_providers);

    // Only the first refusal of a setting is reported.
    void refuse(Setting& setting, std::string what, std::string fix = {});
    [[nodiscard]] bool boolean(const Settings& settings, std::string_view key, bool fallback);
    [[nodiscard]] std::optional<std::int64_t> number(
        const Settings& settings, std::string_view key
    );

    [[nodiscard]] config::Problems& problems() { return problems_; }
    [[nodiscard]] std::deque<Setting>& all() { return settings_; }

 private:
    config::Problems& problems_;
    std::deque<Setting> settings_;
};

[[nodiscard]] std::string lower_case(std::string text);
// "DefaultTopicFilter" of "org.apache.kafka.connect.mirror.DefaultTopicFilter".
[[nodiscard]] std::string_view simple_class_name(std::string_view name);

}  // namespace sealane::mirror::mirrormaker
