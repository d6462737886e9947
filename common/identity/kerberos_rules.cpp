#include "common/identity/kerberos_rules.hpp"

#include "common/base/text.hpp"
#include "common/base/words.hpp"
#include "common/identity/name_patterns.hpp"

#include <optional>
#include <vector>

namespace sealane::identity {
namespace {

constexpr std::size_t kMostKerberosRules = 1000;
constexpr std::size_t kLongestKerberosRule = 1024;

struct KerberosRule {
    std::size_t components = 0;  // 0: DEFAULT
    std::string format;
    std::optional<RulePattern> match;
    std::optional<RulePattern> substitution;
    RulePattern::Extent extent = RulePattern::Extent::kFirstMatch;
    LetterCase letters = LetterCase::kKeep;
};

bool take_rule_prefix(std::string_view& text, std::string_view prefix) {
    if (!text.starts_with(prefix)) return false;
    text.remove_prefix(prefix.size());
    return true;
}

Result<std::string_view> take_rule_part(std::string_view& text, std::string_view end) {
    const std::size_t at = text.find(end);
    if (at == std::string_view::npos)
        return fail(ErrorCode::kBadConfig, concat("a '", end, "' is missing"));
    const std::string_view part = text.substr(0, at);
    text.remove_prefix(at + end.size());
    return part;
}

// `parts` has the realm, and then the components.
Result<std::string> format_principal(
    std::string_view format, const std::vector<std::string_view>& parts
) {
    std::string text;
    for (std::size_t i = 0; i < format.size(); ++i) {
        if (format[i] != '$') {
            text += format[i];
            continue;
        }
        const auto index =
            ++i < format.size() ? static_cast<std::size_t>(format[i] - '0') : parts.size();
        if (index >= parts.size())
            return fail(ErrorCode::kBadConfig, concat("use $0 to $", parts.size() - 1));
        text += parts[index];
    }
    return text;
}

Result<KerberosRule> parse_kerberos_rule(std::string_view text) {
    KerberosRule rule;
    if (text == "DEFAULT") return rule;
    if (text.size() > kLongestKerberosRule)
        return fail(ErrorCode::kBadConfig, "a rule has at most 1024 characters");
    if (take_rule_prefix(text, "RULE:[1:"))
        rule.components = 1;
    else if (take_rule_prefix(text, "RULE:[2:"))
        rule.components = 2;
    else
        return fail(ErrorCode::kBadConfig, "write DEFAULT, or begin with RULE:[1: or RULE:[2:");
    SEALANE_TRY(rule.format, take_rule_part(text, "]"));
    SEALANE_CHECK(format_principal(rule.format, std::vector<std::string_view>(rule.components + 1))
    );
    if (take_rule_prefix(text, "(")) {
        SEALANE_TRY(const auto pattern, take_rule_part(text, ")"));
        SEALANE_TRY(rule.match, RulePattern::compile(pattern, ""));
    }
    if (take_rule_prefix(text, "s/")) {
        SEALANE_TRY(const auto pattern, take_rule_part(text, "/"));
        SEALANE_TRY(const auto replacement, take_rule_part(text, "/"));
        SEALANE_TRY(rule.substitution, RulePattern::compile(pattern, replacement));
        if (take_rule_prefix(text, "g")) rule.extent = RulePattern::Extent::kEveryMatch;
    }
    take_rule_prefix(text, "/");
    rule.letters = take_letter_case(text);
    if (!text.empty()) return fail(ErrorCode::kBadConfig, concat("'", text, "' is left over"));
    return rule;
}

Result<std::optional<std::string>> apply_kerberos_rule(
    const KerberosRule& rule, const std::vector<std::string_view>& parts, std::string_view realm
) {
    if (rule.components == 0 && parts[0] == realm) return std::string(parts[1]);
    if (rule.components + 1 != parts.size()) return std::nullopt;
    std::string name = format_principal(rule.format, parts).value();
    if (name.size() > kLongestMappedName) return "";
    if (rule.match) {
        SEALANE_TRY(const auto matched, rule.match->replace(name, RulePattern::Extent::kWholeName));
        if (!matched) return std::nullopt;
    }
    if (rule.substitution) {
        SEALANE_TRY(const auto replaced, rule.substitution->replace(name, rule.extent));
        if (replaced) name = *replaced;
    }
    return in_letter_case(std::move(name), rule.letters);
}

// Empty unless it has the form NAME@REALM or NAME/HOST@REALM.
std::vector<std::string_view> parts_of_principal(std::string_view principal) {
    auto name = take_rule_part(principal, "@");
    if (!name) return {};
    std::vector<std::string_view> parts{principal};
    if (const auto first = take_rule_part(*name, "/")) parts.push_back(*first);
    parts.push_back(*name);
    // A backslash quotes a separator, and such a name must not pass for another one.
    for (const std::string_view part : parts)
        if (part.find_first_of("/@\\") != std::string_view::npos) return {};
    return parts;
}

}  // namespace

struct KerberosRules::Rules {
    std::vector<KerberosRule> all;
};

KerberosRules::KerberosRules() : rules_(std::make_shared<Rules>(Rules{{KerberosRule{}}})) {}

Result<KerberosRules> KerberosRules::parse(std::string_view text) {
    const std::vector<std::string> written = words_of(text, ',');
    if (written.empty() || written.size() > kMostKerberosRules)
        return fail(ErrorCode::kBadConfig, "write 1 to 1000 rules");
    auto rules = std::make_shared<Rules>();
    for (const std::string& one : written) {
        auto rule = parse_kerberos_rule(one);
        if (!rule) return fail(rule.error().in("'" + one + "'"));
        rules->all.push_back(*std::move(rule));
    }
    KerberosRules parsed;
    parsed.rules_ = std::move(rules);
    return parsed;
}

Result<std::string> KerberosRules::name(std::string_view principal, std::string_view local_realm)
    const {
    const auto refused = [principal](std::string_view why) {
        return fail(ErrorCode::kPermissionDenied, concat(principal.substr(0, 256), ": ", why));
    };
    const std::vector<std::string_view> parts = parts_of_principal(principal);
    if (parts.empty()) return refused("it is not NAME@REALM or NAME/HOST@REALM");
    for (const KerberosRule& rule : rules_->all) {
        auto applied = apply_kerberos_rule(rule, parts, local_realm);
        if (!applied) return refused(applied.error().detail());
        std::optional<std::string>& name = *applied;
        if (!name) continue;
        if (name->empty() || name->find_first_of("/@") != std::string::npos)
            return refused("its rule gives a name that is empty, too long, or contains / or @");
        return *std::move(name);
    }
    return refused("no rule of sasl.kerberos.principal.to.local.rules applies");
}

}  // namespace sealane::identity
