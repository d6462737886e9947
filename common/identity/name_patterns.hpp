#pragma once
// What the rules for certificates' subjects and for Kerberos principals share.

#include "common/base/result.hpp"

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

namespace sealane::identity {

inline constexpr std::size_t kLongestMappedName = 2048;

// A Java regular expression and its replacement. Clients choose their names, so no pattern takes
// exponential time.
class RulePattern {
 public:
    enum class Extent : std::uint8_t { kWholeName, kFirstMatch, kEveryMatch };

    // kBadConfig gives the reason.
    [[nodiscard]] static Result<RulePattern> compile(
        std::string_view pattern, std::string_view replacement
    );
    // Returns no name if nothing matches. kPermissionDenied: Java might match this name
    // differently, so the caller must not continue with the next rule.
    [[nodiscard]] Result<std::optional<std::string>> replace(const std::string& name, Extent extent)
        const;

 private:
    struct Compiled;
    explicit RulePattern(std::shared_ptr<const Compiled> compiled)
        : compiled_(std::move(compiled)) {}

    std::shared_ptr<const Compiled> compiled_;
};

enum class LetterCase : std::uint8_t { kKeep, kLower, kUpper };

// Removes a leading L or U from `text`.
[[nodiscard]] LetterCase take_letter_case(std::string_view& text);
[[nodiscard]] std::string in_letter_case(std::string name, LetterCase letters);

}  // namespace sealane::identity
