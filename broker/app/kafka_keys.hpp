#pragma once
// KafkaKeys: the keys of a server.properties that describe listeners. A key may be set for one
// listener, as listener.name.NAME.KEY, which overrides the general KEY.

#include "common/config/problems.hpp"

#include <set>
#include <string>
#include <string_view>
#include <vector>

namespace sealane::broker {

inline constexpr std::string_view kListenerPrefix = "listener.name.";

// Kafka compares names of listeners in capitals, and writes them in small letters in keys.
[[nodiscard]] std::string in_capitals(std::string text);
[[nodiscard]] std::string in_small_letters(std::string text);

class KafkaKeys {
 public:
    KafkaKeys(const config::Node& root, config::Problems& problems)
        : root_(&root), problems_(&problems) {}

    [[nodiscard]] const config::Node& root() const { return *root_; }
    // The value without the blanks around it; `fallback` if the key is absent.
    [[nodiscard]] std::string text(std::string_view key, std::string_view fallback = {}) const;
    // The same, split at commas.
    [[nodiscard]] std::vector<std::string> words(
        std::string_view key, std::string_view fallback = {}
    ) const;

    // "listener.name.NAME.KEY".
    [[nodiscard]] static std::string own_key(const std::string& listener, std::string_view key);
    // The listener's own key if the file has it, else the general one.
    [[nodiscard]] std::string key_for(const std::string& listener, std::string_view key) const;

    // Reports a problem at the key, once.
    void wrong(std::string_view key, std::string what, std::string fix = {});

 private:
    const config::Node* root_;
    config::Problems* problems_;
    std::set<std::string> reported_;
};

}  // namespace sealane::broker
