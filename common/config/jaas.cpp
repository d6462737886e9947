#include "common/config/jaas.hpp"

#include <algorithm>
#include <utility>

namespace sealane::config {

namespace {

// Takes the next word, sign or text in quotes of a JAAS login; empty at its end.
std::string next_login_word(std::string_view& rest) {
    rest = rest.substr(std::min(rest.find_first_not_of(" \t\r\n"), rest.size()));
    std::string word;
    if (rest.empty()) return word;
    const char quote = rest.front();
    if (quote == '"' || quote == '\'') {
        std::size_t i = 1;
        for (; i < rest.size() && rest[i] != quote; ++i) {
            if (rest[i] == '\\' && i + 1 < rest.size()) ++i;
            word += rest[i];
        }
        rest = rest.substr(std::min(i + 1, rest.size()));
        return word;
    }
    const std::size_t end = std::min(rest.find_first_of(" \t\r\n=;\"'"), rest.size());
    word = rest.substr(0, std::max<std::size_t>(end, 1));
    rest = rest.substr(word.size());
    return word;
}

}  // namespace

std::map<std::string, std::string> jaas_options(std::string_view login) {
    std::map<std::string, std::string> options;
    std::string name;
    while (!login.empty()) {
        std::string word = next_login_word(login);
        if (word == "=" && !name.empty()) {
            options.emplace(std::exchange(name, {}), next_login_word(login));
        } else {
            name = std::move(word);
        }
    }
    return options;
}

}  // namespace sealane::config
