#include "common/identity/java_pattern.hpp"

#include "common/base/text.hpp"

#include <algorithm>
#include <re2/re2.h>
#include <utility>

namespace sealane::identity {
namespace {

class JavaTranslator {
 public:
    explicit JavaTranslator(std::string_view pattern)
        : rest_(pattern),
          has_unicode_(std::ranges::any_of(pattern, [](unsigned char c) { return c > 127; })) {}

    Result<TranslatedPattern> translate() {
        while (!rest_.empty()) {
            if (!in_class_) previous_token_ = std::exchange(token_, result_.text.size());
            if (rest_.starts_with('\\')) {
                SEALANE_CHECK(escape());
            } else {
                SEALANE_CHECK(in_class_ ? inside_class() : outside_class());
            }
        }
        if (result_.ignores_case && has_unicode_) return lacks("Java's (?i) beyond ASCII");
        return std::move(result_);
    }

 private:
    static std::unexpected<Error> lacks(std::string_view construct) {
        return fail(
            ErrorCode::kUnsupported, concat("Sealane's regular expressions (RE2) lack ", construct)
        );
    }

    // Removes the next token if it matches `token`, and returns it. Empty: it does not match.
    std::string_view take(const RE2& token) {
        re2::StringPiece input(rest_.data(), rest_.size());
        if (!RE2::Consume(&input, token)) return {};
        return take(rest_.size() - input.size());
    }
    std::string_view take(std::size_t count) {
        const std::string_view taken = rest_.substr(0, count);
        rest_.remove_prefix(taken.size());
        return taken;
    }
    bool copy(const RE2& token) {
        const std::string_view taken = take(token);
        result_.text += taken;
        return !taken.empty();
    }

    Status escape() {
        static const RE2 kCommon(R"(\\([^[:alnum:]]|[dDwWsSbBtnrf]|x[0-7][[:xdigit:]]))");
        static const RE2 kAnchor(R"(\\[Az])");
        static const RE2 kCategory(R"(\\[pP]\{[LMNPSZ][a-z]?\})");
        static const RE2 kCode(
            R"(\\(x[[:xdigit:]]{2}|u([0-9a-cefA-CEF][[:xdigit:]]|[dD][0-7])[[:xdigit:]]{2}))"
        );
        static const RE2 kAsciiCode(R"(\\u00[0-7][[:xdigit:]])");
        static const RE2 kQuotedUnicode(R"(\\[^[:ascii:]])");
        if (const std::string_view quoted = take(kQuotedUnicode); !quoted.empty()) {
            result_.text += quoted.substr(1);
            return {};
        }
        if (const std::string_view ascii = take(kAsciiCode); !ascii.empty()) {
            result_.text += concat("\\x", ascii.substr(4));
            return {};
        }
        if (copy(kCommon)) return {};
        if (rest_.starts_with("\\Q")) {
            take(2);
            result_.text += RE2::QuoteMeta(std::string(take(rest_.find("\\E"))));
            take(2);
            return {};
        }
        result_.is_ecmascript = false;
        if (copy(kAnchor)) return {};
        if (rest_.starts_with("\\v")) {
            constexpr std::string_view kVerticalSpace = R"(\x{85}\x{2028}\x{2029}\n-\r)";
            take(2);
            result_.text += concat(in_class_ ? "" : "[", kVerticalSpace, in_class_ ? "" : "]");
            return {};
        }
        has_unicode_ = true;
        if (copy(kCategory)) return {};
        const std::string_view code = take(kCode);
        if (code.empty()) return lacks(concat("Java's ", rest_.substr(0, 2)));
        result_.text += concat("\\x{", code.substr(2), "}");
        return {};
    }

    Status inside_class() {
        static const RE2 kPosixClass(R"(\[:[a-z]+:\])");
        if (copy(kPosixClass)) {
            result_.has_posix_class = true;
            return {};
        }
        // Without a second ], it cannot begin a class.
        if (rest_.starts_with('[') && std::ranges::count(rest_, ']') > 1)
            return lacks("Java's nested character classes");
        if (rest_.starts_with("&&")) return lacks("the intersection of classes (&&)");
        in_class_ = !rest_.starts_with(']');
        result_.text += take(1);
        return {};
    }

    Status outside_class() {
        static const RE2 kClass(R"(\[\^?)");
        static const RE2 kQuantifier(R"([*+?]|\{(0|[1-9]\d{0,3})(,(0|[1-9]\d{0,3})?)?\})");
        if (rest_.starts_with("(?")) return group();
        if (copy(kClass)) {
            in_class_ = true;
            if (rest_.starts_with(']')) result_.text += concat("\\", take(1));
        } else if (copy(kQuantifier)) {
            if (rest_.starts_with('+')) return possessive();
        } else if (rest_.starts_with('{')) {
            // RE2 takes a malformed count as literal text, where Java fails.
            return fail(ErrorCode::kOutOfBounds, "write a count as {3} or {1,3}, up to 1000");
        } else {
            result_.text += take(1);
        }
        return {};
    }

    // A possessive quantifier equals a greedy one if giving a character back cannot help: the
    // pattern ends, accepts any rest, or continues with a character that the quantifier leaves.
    Status possessive() {
        static const RE2 kOneCharacter(R"(\[.*\]|\\[^bBAz]|[[:alnum:]. _,=@-])");
        static const RE2 kEndOrAnyRest(R"(\)*(\.\*|\(\.\*\))?\)*\$?)");
        static const RE2 kLiteral(R"(\)*(?:([[:alnum:] _,=@/:;-])|\\([[:punct:]]))(?:[^*?{].*)?)");
        static const RE2 kOptionalRest(R"(\)*\((?:\?:)?([,@/])\.\*\)\?\$)");
        take(1);
        const std::string atom = result_.text.substr(previous_token_, token_ - previous_token_);
        const std::string rest(rest_);
        if (RE2::FullMatch(atom, kOneCharacter)) {
            if (RE2::FullMatch(rest, kEndOrAnyRest)) return {};
            std::string next;
            std::string quoted;
            const RE2 repeated((result_.ignores_case ? "(?i)" : "") + atom, RE2::Quiet);
            const bool is_known = RE2::FullMatch(rest, kLiteral, &next, &quoted) ||
                                  RE2::FullMatch(rest, kOptionalRest, &next);
            if (is_known && !RE2::FullMatch(next + quoted, repeated)) return {};
        }
        return lacks("possessive quantifiers that may change the match; remove the last +");
    }

    // Only the flag i is common enough to be worth comparing.
    Status group() {
        static const RE2 kLookahead(R"(\(\?[=!])");
        static const RE2 kCaseFlag(R"(\(\?-?i[:)])");
        if (rest_.starts_with("(?:")) {
            result_.text += take(3);
        } else if (copy(kLookahead)) {
            result_.has_lookahead = true;
        } else if (copy(kCaseFlag)) {
            result_.ignores_case = true;
            result_.is_ecmascript = false;
        } else if (rest_.starts_with("(?<=") || rest_.starts_with("(?<!")) {
            return lacks("lookbehind");
        } else {
            return lacks(concat("Java's group ", rest_.substr(0, 3)));
        }
        return {};
    }

    std::string_view rest_;
    TranslatedPattern result_;
    // Where the last two tokens begin in the result. A class is one token.
    std::size_t token_ = 0;
    std::size_t previous_token_ = 0;
    bool has_unicode_;
    bool in_class_ = false;
};

}  // namespace

Result<TranslatedPattern> translate_java_pattern(std::string_view pattern) {
    return JavaTranslator(pattern).translate();
}

}  // namespace sealane::identity
