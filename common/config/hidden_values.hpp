#pragma once
// The values of a file that may be secrets. Nothing that is stored or served may depend on them.

#include <algorithm>
#include <array>
#include <string>
#include <string_view>

namespace sealane::config {

inline constexpr std::string_view kHiddenValue = "(hidden)";

[[nodiscard]] inline bool may_hold_secret(std::string_view key) {
    constexpr std::array<std::string_view, 9> kWords{
        "password",
        "passphrase",
        "secret",
        "credential",
        "jaas",
        "keystore.key",
        "master.key",
        ".param.",
        "extensions"
    };
    if (key.ends_with("file") || key == "secrets" || key == "credentials") return false;  // paths
    if (key.ends_with(".token") || key.ends_with("api.key")) return true;
    return std::ranges::any_of(kWords, [key](std::string_view word) { return key.contains(word); });
}

[[nodiscard]] inline std::string without_url_credentials(std::string text) {
    const std::size_t scheme = text.find("://");
    if (scheme == std::string::npos) return text;
    const std::size_t host = scheme + 3;
    if (const std::size_t at = text.rfind('@'); at != std::string::npos && at > host)
        text.replace(host, at - host, kHiddenValue);
    if (const std::size_t query = text.find('?', host); query != std::string::npos)
        text.replace(query + 1, std::string::npos, kHiddenValue);
    return text;
}

}  // namespace sealane::config
