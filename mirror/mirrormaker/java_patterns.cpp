#include "mirror/mirrormaker/java_patterns.hpp"

#include "common/base/text.hpp"
#include "common/base/words.hpp"
#include "mirror/link/name_filter.hpp"
#include "mirror/mirrormaker/name_patterns.hpp"

#include <algorithm>
#include <cctype>

namespace sealane::mirror::mirrormaker {
namespace {

constexpr std::size_t kMostListBytes = std::size_t{1} << 20U;
constexpr std::size_t kMostGlobsOfAList = 20'000;

// Finds what Java and RE2 would not read alike. RE2 reports plain syntax errors itself.
class JavaDialect {
 public:
    explicit JavaDialect(std::string_view expression) : rest_(expression) {}

    Status check() {
        while (!rest_.empty()) {
            const char c = rest_.front();
            rest_.remove_prefix(1);
            if (c == '\\') {
                SEALANE_CHECK(escape());
            } else {
                SEALANE_CHECK(in_class_ ? inside_class(c) : outside_class(c));
            }
        }
        return {};
    }

 private:
    static std::unexpected<Error> differs(std::string_view construct, std::string_view fix = {}) {
        return fail(
            ErrorCode::kUnsupported,
            concat(
                "the mirror's regular expressions (RE2) lack ",
                construct,
                fix.empty() ? "" : "; ",
                fix
            )
        );
    }

    Status escape() {
        if (rest_.empty()) return {};
        const char c = rest_.front();
        rest_.remove_prefix(1);
        if (c == 'Q' && !in_class_) {
            const auto end = rest_.find("\\E");
            rest_.remove_prefix(end == std::string_view::npos ? rest_.size() : end + 2);
            return {};
        }
        const bool is_letter_or_digit = std::isalnum(static_cast<unsigned char>(c)) != 0;
        if (!is_letter_or_digit || std::string_view("dDwWsSbBAztnrf").contains(c)) return {};
        return differs(concat("Java's \\", std::string(1, c)));
    }

    Status inside_class(char c) {
        if (c == '[') return differs("Java's nested character classes");
        if (c == '&' && rest_.starts_with('&')) return differs("the intersection of classes (&&)");
        in_class_ = c != ']';
        return {};
    }

    Status outside_class(char c) {
        if (c == '[') {
            in_class_ = true;
            if (rest_.starts_with('^')) rest_.remove_prefix(1);
            if (rest_.starts_with(']')) rest_.remove_prefix(1);
        }
        if (c == '(' && rest_.starts_with('?')) return group();
        if (c == '{') SEALANE_CHECK(count());
        if (std::string_view("*+?{").contains(c) && rest_.starts_with('+'))
            return differs("possessive quantifiers");
        return {};
    }

    // After "(". Only the flag i is common enough to be worth comparing.
    Status group() {
        for (const std::string_view same : {"?:", "?i)", "?i:", "?-i)", "?-i:"}) {
            if (!rest_.starts_with(same)) continue;
            rest_.remove_prefix(same.size());
            return {};
        }
        for (const std::string_view look : {"?!", "?=", "?<!", "?<="})
            if (rest_.starts_with(look))
                return differs(
                    "lookahead and lookbehind", "list unwanted names in the exclude key"
                );
        return differs(concat("Java's group (", rest_.substr(0, 2)));
    }

    // After "{". RE2 takes a malformed count as literal text, where Java fails.
    Status count() {
        const auto end = rest_.find_first_not_of("0123456789");
        const bool is_number = end != 0 && end != std::string_view::npos && rest_[end] == '}';
        if (!is_number || (end > 1 && rest_.front() == '0'))
            return fail(
                ErrorCode::kUnsupported,
                "MirrorMaker splits the list at every comma, so a count must be one number such as "
                "{3}"
            );
        rest_.remove_prefix(end + 1);
        return {};
    }

    std::string_view rest_;
    bool in_class_ = false;
};

}  // namespace

Result<std::vector<std::string>> patterns_of_java_list(std::string_view list) {
    if (list.size() > kMostListBytes)
        return fail(ErrorCode::kOutOfBounds, "the list exceeds 1 MiB");
    if (list.contains('"') || list.contains('\''))
        return fail(
            ErrorCode::kUnsupported,
            "the quotes are part of the value, so no name matches; leave them out"
        );
    // MirrorMaker joins the items with "|" before it compiles them.
    std::string joined;
    std::vector<std::string> globs;
    bool globs_suffice = true;
    for (const std::string& item : words_of(list, ',')) {
        joined += (joined.empty() ? "" : "|") + item;
        if (!globs_suffice) continue;
        const auto some = globs_of(item);
        globs_suffice = some && globs.size() < kMostGlobsOfAList &&
                        std::ranges::none_of(*some, is_regex_pattern);
        if (globs_suffice) globs.insert(globs.end(), some->begin(), some->end());
    }
    if (globs_suffice) return globs;
    SEALANE_CHECK(JavaDialect(joined).check());
    std::string pattern = concat(kRegexPrefix, joined);
    if (const Status valid = check_pattern(pattern); !valid)
        return fail(
            valid.error().code(),
            concat(
                "it is not a valid regular expression: ",
                valid.error().detail(),
                joined.starts_with('*') ? "; any text is .*, not *" : ""
            )
        );
    return std::vector{std::move(pattern)};
}

}  // namespace sealane::mirror::mirrormaker
