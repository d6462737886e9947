#pragma once
// The one reader for secrets that people save with an editor. It keeps characters that the editor
// does not show, because a secret that is in use must not change. Programs report them instead.

#include "common/identity/secret_file.hpp"

#include <ranges>

namespace sealane::identity {

// kTrimmed: the file's format ignores blanks at the end of a line.
enum class SecretBlanks : std::uint8_t { kKept, kTrimmed };

// Some editors and Windows tools write such a mark.
[[nodiscard]] inline bool has_byte_order_mark(std::string_view text) {
    return text.starts_with("\xEF\xBB\xBF") || text.starts_with("\xFF\xFE") ||
           text.starts_with("\xFE\xFF");
}

// Returns a warning about invisible characters in the file `path`. It is empty if there are none.
[[nodiscard]] inline std::string invisible_characters_warning(
    const std::string& path, std::string_view text, SecretBlanks blanks
) {
    if (has_byte_order_mark(text))
        return path + " begins with a byte order mark, which is part of the secret";
    if (blanks == SecretBlanks::kTrimmed) return {};
    for (const auto part : std::views::split(text, '\n')) {
        std::string_view line(part.begin(), part.end());
        if (line.ends_with('\r')) line.remove_suffix(1);
        if (line.ends_with(' ') || line.ends_with('\t'))
            return path + " has a line that ends in a space or tab, which is part of the secret";
    }
    return {};
}

// The result is also empty if there is no such file, which its user reports.
[[nodiscard]] inline std::string secret_file_warning(const std::string& path, SecretBlanks blanks) {
    const auto text = read_small_file(path, FileSecrecy::kSecret);
    return text ? invisible_characters_warning(path, *text, blanks) : "";
}

// Returns the file's contents without the line breaks at its end. kBadConfig: nothing is left.
[[nodiscard]] inline Result<std::string> read_secret_text(const std::string& path) {
    SEALANE_TRY(std::string text, read_small_file(path, FileSecrecy::kSecret));
    while (text.ends_with('\n') || text.ends_with('\r')) text.pop_back();
    if (text.empty()) return fail(ErrorCode::kBadConfig, path + " is empty");
    return text;
}

}  // namespace sealane::identity
