#pragma once
// What the rules for certificates' subjects and for Kerberos principals share.

#include "common/base/result.hpp"

#include <cstdint>
#include <regex>
#include <string>
#include <string_view>

namespace sealane::identity {

// Matching takes a stack frame for each character.
inline constexpr std::size_t kLongestMappedName = 2048;

// An ECMAScript regular expression that matches in polynomial time. kBadConfig gives the reason.
[[nodiscard]] Result<std::regex> compile_name_pattern(std::string_view pattern);

enum class LetterCase : std::uint8_t { kKeep, kLower, kUpper };

// Removes a leading L or U from `text`.
[[nodiscard]] LetterCase take_letter_case(std::string_view& text);
[[nodiscard]] std::string in_letter_case(std::string name, LetterCase letters);

}  // namespace sealane::identity
