#include "mirror/mirrormaker/regex_router.hpp"

#include "common/config/scalar.hpp"

#include <algorithm>
#include <utility>

namespace sealane::mirror::mirrormaker {
namespace {

using config::RenameRule;

constexpr std::size_t kRoutedRulesMax = 256;

std::unexpected<Error> unsupported_router() {
    return fail(
        ErrorCode::kUnsupported,
        "the mirror supports a RegexRouter of literal text with at most one (.*), whose "
        "replacement has at most one $0 or $1"
    );
}

// A glob with at most one star, and where the first group lies in it.
struct RouterPattern {
    std::string glob;
    std::size_t group_begin = std::string::npos;
    std::size_t group_end = std::string::npos;
};

Result<RouterPattern> parse_router_regex(std::string_view rest) {
    RouterPattern pattern;
    const auto take = [&rest](std::string_view token) {
        const bool is_next = rest.starts_with(token);
        if (is_next) rest.remove_prefix(token.size());
        return is_next;
    };
    take("^");
    while (!rest.empty() && rest != "$") {
        if (take(".*?") || take(".*") || take(".+")) {
            pattern.glob += '*';
        } else if (take("\\.") || take("[.]")) {
            pattern.glob += '.';
        } else if (take(".")) {
            pattern.glob += '?';
        } else if (pattern.group_begin == std::string::npos && take("(")) {
            pattern.group_begin = pattern.glob.size();
        } else if (pattern.group_end == std::string::npos && take(")")) {
            pattern.group_end = pattern.glob.size();
        } else if (config::is_client_topic_name(rest.substr(0, 1))) {
            pattern.glob += rest.front();
            rest.remove_prefix(1);
        } else {
            return unsupported_router();
        }
    }
    const bool has_group = pattern.group_begin != std::string::npos;
    const std::size_t star = pattern.glob.find('*');
    if (has_group != (pattern.group_end != std::string::npos) || star != pattern.glob.rfind('*') ||
        pattern.group_end < pattern.group_begin ||
        (has_group && star != std::string::npos &&
         (star < pattern.group_begin || star >= pattern.group_end)))
        return unsupported_router();
    return pattern;
}

// What must follow `known` so that a name begins with `wanted`. The result is empty if none can.
std::optional<std::string> missing_prefix(std::string_view known, std::string_view wanted) {
    const std::size_t common = std::min(known.size(), wanted.size());
    if (!config::glob_matches(wanted.substr(0, common), known.substr(0, common)))
        return std::nullopt;
    return std::string(wanted.substr(common));
}

// The part of `rule` whose target names match the glob. It may have a '?' of the glob.
std::optional<RenameRule> narrowed_to(RenameRule rule, const std::string& glob) {
    if (rule.has_fixed_target())
        return config::glob_matches(glob, rule.to) ? std::optional(rule) : std::nullopt;
    const auto head = [](const std::string& text) { return text.substr(0, text.find('*')); };
    const auto reversed = [](const std::string& text) {
        return std::string(text.rbegin(), text.rend());
    };
    const auto front = missing_prefix(head(rule.to), head(glob));
    const auto back = missing_prefix(head(reversed(rule.to)), head(reversed(glob)));
    if (!front || !back || (!glob.contains('*') && glob.size() < rule.to.size()))
        return std::nullopt;
    const std::string middle = glob.contains('*')
                                   ? *front + "*" + reversed(*back)
                                   : front->substr(0, glob.size() + 1 - rule.to.size());
    for (std::string* side : {&rule.from, &rule.to}) side->replace(side->find('*'), 1, middle);
    return rule;
}

}  // namespace

Result<std::vector<RenameRule>> with_regex_router(
    const std::vector<RenameRule>& rules, std::string_view regex, std::string replacement
) {
    SEALANE_TRY(const RouterPattern pattern, parse_router_regex(regex));
    const bool uses_group = replacement.contains("$1");
    const std::size_t place = replacement.find(uses_group ? "$1" : "$0");
    if (place != std::string::npos) replacement.replace(place, 2, "x");
    if (!config::is_client_topic_name(replacement) ||
        (uses_group && pattern.group_begin == std::string::npos) || rules.size() > kRoutedRulesMax)
        return unsupported_router();
    std::vector<RenameRule> routed;
    const auto add = [&routed](const RenameRule& rule) {
        const auto covers = [&rule](const RenameRule& one) {
            return config::glob_covers(one.from, rule.from);
        };
        if (std::ranges::none_of(routed, covers)) routed.push_back(rule);
    };
    for (const RenameRule& rule : rules) {
        if (auto part = narrowed_to(rule, pattern.glob)) {
            if (part->from.contains('?'))
                return fail(
                    ErrorCode::kUnsupported, "its '.' matches any character; write [.] for a dot"
                );
            std::string matched = std::exchange(part->to, replacement);
            if (uses_group) {
                matched.resize(matched.size() - (pattern.glob.size() - pattern.group_end));
                matched.erase(0, pattern.group_begin);
            }
            if (place != std::string::npos) part->to.replace(place, 1, matched);
            add(*part);
        }
        add(rule);
    }
    return routed;
}

}  // namespace sealane::mirror::mirrormaker
