#include "common/identity/name_patterns.hpp"

#include "common/base/text.hpp"
#include "common/identity/java_pattern.hpp"

#include <re2/re2.h>
#include <regex>
#include <variant>
#include <vector>

namespace sealane::identity {
namespace {

constexpr std::size_t kMostPattern = 256;

// The whole match, and then each group. Empty: there is no match.
using MatchGroups = std::vector<std::string_view>;

MatchGroups find_match(
    const RE2& pattern, const std::string& name, std::size_t from, RE2::Anchor anchor
) {
    const int count = pattern.NumberOfCapturingGroups() + 1;
    std::vector<re2::StringPiece> found(static_cast<std::size_t>(count));
    if (!pattern.Match(name, from, name.size(), anchor, found.data(), count)) return {};
    MatchGroups groups;
    for (const auto& group : found) groups.emplace_back(group.data(), group.size());
    return groups;
}

MatchGroups find_match(
    const std::regex& pattern, const std::string& name, std::size_t from, RE2::Anchor anchor
) {
    const auto flags =
        from == 0 ? std::regex_constants::match_default : std::regex_constants::match_prev_avail;
    const char* const end = name.data() + name.size();
    std::cmatch found;
    const bool matches = anchor == RE2::ANCHOR_BOTH
                             ? std::regex_match(name.data(), end, found, pattern)
                             : std::regex_search(name.data() + from, end, found, pattern, flags);
    if (!matches) return {};
    MatchGroups groups;
    for (const auto& group : found)
        groups.emplace_back(group.first, static_cast<std::size_t>(group.length()));
    return groups;
}

// As in Java, a reference has as many digits as name an existing group.
Result<std::string_view> take_group_reference(std::string_view& text, const MatchGroups& groups) {
    std::optional<std::size_t> number;
    while (text.find_first_of("0123456789") == 0) {
        const std::size_t longer =
            number.value_or(0) * 10 + static_cast<std::size_t>(text.front() - '0');
        if (longer >= groups.size()) break;
        number = longer;
        text.remove_prefix(1);
    }
    if (number) return groups[*number];
    return fail(
        ErrorCode::kBadConfig, concat("the replacement can use $0 to $", groups.size() - 1)
    );
}

// Java rejects $$ and $&, so they can keep the meaning that released versions gave them. A single
// backslash was literal there, but quotes in Java: CORP\$1 would give all users the same name.
Result<std::string> expand_replacement(std::string_view text, const MatchGroups& groups) {
    std::string expanded;
    while (!text.empty()) {
        const char c = text.front();
        text.remove_prefix(1);
        if ((c == '\\' || c == '$') && text.starts_with(c)) {
            expanded += c;
            text.remove_prefix(1);
        } else if (c == '\\') {
            return fail(
                ErrorCode::kBadConfig,
                R"(in the replacement, write \\ for a backslash, $$ for a dollar sign, and other characters unquoted)"
            );
        } else if (c == '$' && text.starts_with('&')) {
            expanded += groups.front();
            text.remove_prefix(1);
        } else if (c == '$' && text.find_first_of("0123456789{`'") == 0) {
            SEALANE_TRY(const std::string_view group, take_group_reference(text, groups));
            expanded += group;
        } else {
            expanded += c;
        }
    }
    return expanded;
}

std::size_t after_utf8_character(std::string_view text, std::size_t at) {
    ++at;
    while (at < text.size() && (static_cast<unsigned char>(text[at]) & 0xC0U) == 0x80U) ++at;
    return at;
}

}  // namespace

struct RulePattern::Compiled {
    // Only lookahead needs std::regex: RE2 lacks it, and released versions evaluate such rules.
    std::variant<std::regex, RE2> engine;
    std::string replacement;
    bool ignores_case = false;

    // Returns the number of groups.
    Result<std::size_t> load(const TranslatedPattern& pattern) {
        ignores_case = pattern.ignores_case;
        if (!pattern.has_lookahead) {
            const RE2& loaded = engine.emplace<RE2>(pattern.text, RE2::Quiet);
            if (!loaded.ok()) return fail(ErrorCode::kBadConfig, loaded.error());
            return static_cast<std::size_t>(loaded.NumberOfCapturingGroups());
        }
        if (!pattern.is_ecmascript)
            return fail(
                ErrorCode::kBadConfig,
                R"(a pattern with lookahead cannot use (?i), \A, \z, \p, \v or \u)"
            );
        try {
            const auto flags = std::regex::ECMAScript | std::regex_constants::__polynomial;
            return engine.emplace<std::regex>(pattern.text, flags).mark_count();
        } catch (const std::regex_error& error) {
            return fail(ErrorCode::kBadConfig, error.what());
        }
    }

    [[nodiscard]] Status check(const std::string& name) const {
        static const RE2 kUtf8("(?s).*");
        if (!RE2::FullMatch(name, kUtf8))
            return fail(
                ErrorCode::kPermissionDenied, "a rule cannot match a name that is not UTF-8"
            );
        if (ignores_case && (name.contains("\u212A") || name.contains("\u017F")))
            return fail(
                ErrorCode::kPermissionDenied,
                "a rule with (?i) would take the name's Kelvin sign or long s for an ASCII letter"
            );
        return {};
    }
};

Result<RulePattern> RulePattern::compile(std::string_view pattern, std::string_view replacement) {
    if (pattern.size() > kMostPattern)
        return fail(ErrorCode::kBadConfig, "a pattern has at most 256 characters");
    const auto translated = translate_java_pattern(pattern);
    if (!translated) return fail(ErrorCode::kBadConfig, translated.error().detail());
    auto compiled = std::make_shared<Compiled>();
    SEALANE_TRY(const std::size_t groups, compiled->load(*translated));
    SEALANE_CHECK(expand_replacement(replacement, MatchGroups(groups + 1)));
    compiled->replacement = replacement;
    return RulePattern(std::move(compiled));
}

Result<std::optional<std::string>> RulePattern::replace(const std::string& name, Extent extent)
    const {
    SEALANE_CHECK(compiled_->check(name));
    const auto anchor = extent == Extent::kWholeName ? RE2::ANCHOR_BOTH : RE2::UNANCHORED;
    std::optional<std::string> replaced;
    std::size_t copied = 0;
    for (std::size_t from = 0; from <= name.size();) {
        const auto find = [&](const auto& engine) {
            return find_match(engine, name, from, anchor);
        };
        const MatchGroups groups = std::visit(find, compiled_->engine);
        if (groups.empty()) break;
        const auto begin = static_cast<std::size_t>(groups.front().data() - name.data());
        if (!replaced) replaced.emplace();
        *replaced += name.substr(copied, begin - copied);
        *replaced += expand_replacement(compiled_->replacement, groups).value();
        copied = begin + groups.front().size();
        if (extent != Extent::kEveryMatch) break;
        from = groups.front().empty() ? after_utf8_character(name, copied) : copied;
    }
    if (replaced) *replaced += name.substr(copied);
    return replaced;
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
