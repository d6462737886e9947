#include "common/identity/name_patterns.hpp"

namespace sealane::identity {
namespace {

constexpr std::size_t kMostPattern = 256;

// Counts of repetitions and numbers of groups. The library computes them without looking at their
// size.
bool has_long_number(std::string_view pattern) {
    constexpr std::size_t kMostDigits = 3;
    std::size_t digits = 0;
    bool counted = false;
    for (const char c : pattern) {
        const bool digit = c >= '0' && c <= '9';
        if (digit && counted && ++digits > kMostDigits) return true;
        if (digit) continue;
        counted = c == '{' || c == '\\' || (counted && c == ',');
        digits = 0;
    }
    return false;
}

}  // namespace

Result<std::regex> compile_name_pattern(std::string_view pattern) {
    if (pattern.size() > kMostPattern)
        return fail(ErrorCode::kBadConfig, "a pattern has at most 256 characters");
    if (has_long_number(pattern))
        return fail(
            ErrorCode::kBadConfig, "numbers in repetitions and references have at most three digits"
        );
    try {
        // Clients choose their names, so no pattern may take exponential time. libstdc++'s
        // extension for that does not support back references.
        return std::regex(
            std::string(pattern), std::regex::ECMAScript | std::regex_constants::__polynomial
        );
    } catch (const std::regex_error& error) {
        return fail(ErrorCode::kBadConfig, error.what());
    }
}

LetterCase take_letter_case(std::string_view& text) {
    if (!text.starts_with('L') && !text.starts_with('U')) return LetterCase::kKeep;
    const LetterCase letters = text.front() == 'L' ? LetterCase::kLower : LetterCase::kUpper;
    text.remove_prefix(1);
    return letters;
}

std::string in_letter_case(std::string name, LetterCase letters) {
    for (char& c : name) {
        if (letters == LetterCase::kLower && c >= 'A' && c <= 'Z')
            c = static_cast<char>(c - 'A' + 'a');
        if (letters == LetterCase::kUpper && c >= 'a' && c <= 'z')
            c = static_cast<char>(c - 'a' + 'A');
    }
    return name;
}

}  // namespace sealane::identity
