#include "common/identity/principal_rules.hpp"

#include "common/identity/name_patterns.hpp"

#include <optional>
#include <vector>

namespace sealane::identity {

namespace {

struct Rule {
    std::optional<RulePattern> pattern;  // none: DEFAULT
    LetterCase letters = LetterCase::kKeep;
};

constexpr std::size_t kMostRules = 32;
constexpr std::string_view kPrefix = "User:";

std::unexpected<Error> bad(std::string_view rule, std::string_view why) {
    return fail(
        ErrorCode::kBadConfig,
        "ssl.principal.mapping.rules: '" + std::string(rule) + "': " + std::string(why)
    );
}

// Up to the next slash that no backslash stands before; moves `text` behind it.
std::optional<std::string> take_part(std::string_view& text) {
    std::string part;
    for (std::size_t i = 0; i < text.size(); ++i) {
        if (text[i] == '\\' && i + 1 < text.size()) {
            if (text[i + 1] != '/') part += '\\';
            part += text[++i];
        } else if (text[i] == '/') {
            text.remove_prefix(i + 1);
            return part;
        } else {
            part += text[i];
        }
    }
    return std::nullopt;
}

Result<Rule> parse_rule(std::string_view& text) {
    constexpr std::string_view kDefault = "DEFAULT";
    constexpr std::string_view kRule = "RULE:";
    const std::string_view whole = text;
    if (text.starts_with(kDefault)) {
        text.remove_prefix(kDefault.size());
        return Rule{};
    }
    if (!text.starts_with(kRule)) return bad(whole, "write DEFAULT or RULE:pattern/replacement/");
    text.remove_prefix(kRule.size());
    const auto pattern = take_part(text);
    const auto replacement = pattern ? take_part(text) : std::nullopt;
    if (!replacement) return bad(whole, "a rule is RULE:pattern/replacement/ with both slashes");
    auto compiled = RulePattern::compile(*pattern, *replacement);
    if (!compiled) return bad(whole, compiled.error().detail());
    return Rule{*std::move(compiled), take_letter_case(text)};
}

void skip_spaces(std::string_view& text) {
    while (!text.empty() && (text.front() == ' ' || text.front() == '\t' || text.front() == '\n')) {
        text.remove_prefix(1);
    }
}

}  // namespace

struct PrincipalRules::Rules {
    std::vector<Rule> all;
    std::string text;
};

PrincipalRules::PrincipalRules() : rules_(std::make_shared<Rules>(Rules{{Rule{}}, {}})) {}

bool operator==(const PrincipalRules& one, const PrincipalRules& other) {
    return one.rules_->text == other.rules_->text;
}

Result<PrincipalRules> PrincipalRules::parse(std::string_view text) {
    auto rules = std::make_shared<Rules>();
    rules->text = text;
    skip_spaces(text);
    while (!text.empty()) {
        SEALANE_TRY(Rule rule, parse_rule(text));
        rules->all.push_back(std::move(rule));
        if (rules->all.size() > kMostRules) return bad(text, "at most 32 rules");
        skip_spaces(text);
        if (text.empty()) break;
        if (text.front() != ',') return bad(text, "a comma is needed between rules");
        text.remove_prefix(1);
        skip_spaces(text);
        if (text.empty()) return bad(",", "a rule is needed after the comma");
    }
    PrincipalRules made;
    if (!rules->all.empty()) made.rules_ = std::move(rules);
    return made;
}

Result<std::string> PrincipalRules::name(std::string_view subject) const {
    const auto refused = [&](std::string_view why) {
        return fail(
            ErrorCode::kPermissionDenied,
            std::string(subject.substr(0, 256)) + ": " + std::string(why)
        );
    };
    if (subject.size() > kLongestMappedName) return refused("the subject has over 2048 bytes");
    const std::string whole(subject);
    for (const Rule& rule : rules_->all) {
        if (!rule.pattern) return whole;
        const auto replaced = rule.pattern->replace(whole, RulePattern::Extent::kWholeName);
        if (!replaced) return refused(replaced.error().detail());
        if (!*replaced) continue;
        std::string name = in_letter_case(**replaced, rule.letters);
        if (name.empty()) return refused("its mapping rule makes an empty name");
        return name;
    }
    return refused("no rule of ssl.principal.mapping.rules fits");
}

Result<std::string> PrincipalRules::principal(std::string_view peer_principal) const {
    SEALANE_TRY(std::string mapped, name(peer_principal.substr(kPrefix.size())));
    return std::string(kPrefix) + mapped;
}

}  // namespace sealane::identity
