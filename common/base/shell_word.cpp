#include "common/base/shell_word.hpp"

#include "common/base/printable.hpp"

namespace sealane {

std::string shell_word(std::string_view text) {
    std::string word = "'";
    for (const char letter : text) {
        if (letter == '\'') {
            word += "'\\''";
        } else {
            word += letter;
        }
    }
    return word + "'";
}

std::string shell_argument(std::string_view text) {
    constexpr std::string_view kBare =
        "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789_-+.,:/@";
    constexpr std::string_view kHexDigits = "0123456789abcdef";
    if (!text.empty() && text.find_first_not_of(kBare) == std::string_view::npos)
        return std::string(text);
    if (printable(text) == text) return shell_word(text);
    std::string word = "$'";
    for (const char letter : text) {
        const auto byte = static_cast<unsigned char>(letter);
        if (kBare.contains(letter)) {
            word += letter;
        } else {
            word += {'\\', 'x', kHexDigits[byte >> 4U], kHexDigits[byte & 15U]};
        }
    }
    return word + "'";
}

}  // namespace sealane
