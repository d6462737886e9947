#include "mirror/mirrormaker/name_patterns.hpp"

#include <utility>

namespace sealane::mirror::mirrormaker {
namespace {

using Globs = std::vector<std::string>;

constexpr std::size_t kMost = 100;
constexpr int kDeepest = 20;

bool is_letter_or_digit(char c) {
    return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9');
}

// Recursive descent over alternatives, sequences, and what they consist of.
class Expression {
 public:
    explicit Expression(std::string_view text) : rest_(text) {}

    Result<Globs> read() {
        SEALANE_TRY(auto all, alternatives(0));
        if (!rest_.empty()) return no("a ')' too many");
        return all;
    }

 private:
    static std::unexpected<Error> no(const std::string& what) {
        return fail(ErrorCode::kUnsupported, what);
    }
    bool take(std::string_view wanted) {
        if (!rest_.starts_with(wanted)) return false;
        rest_.remove_prefix(wanted.size());
        return true;
    }

    Result<Globs> alternatives(int depth) {
        if (depth > kDeepest) return no("too many groups in each other");
        Globs all;
        do {
            SEALANE_TRY(const Globs more, sequence(depth));
            all.insert(all.end(), more.begin(), more.end());
            if (all.size() > kMost) return no("more than 100 alternatives");
        } while (take("|"));
        return all;
    }

    Result<Globs> sequence(int depth) {
        (void)take("^");
        Globs all{""};
        while (!rest_.empty() && rest_.front() != '|' && rest_.front() != ')') {
            if (rest_ == "$" || rest_.starts_with("$|")) {
                rest_.remove_prefix(1);
                break;
            }
            SEALANE_TRY(const Globs next, repeated(depth));
            Globs longer;
            for (const std::string& begin : all)
                for (const std::string& end : next) longer.push_back(begin + end);
            all = std::move(longer);
            if (all.size() > kMost) return no("more than 100 alternatives");
        }
        return all;
    }

    Result<Globs> repeated(int depth) {
        const bool any = rest_.front() == '.';
        SEALANE_TRY(Globs once, single(depth));
        if (any && take("*")) {
            once = {"*"};
        } else if (any && take("+")) {
            once = {"?*"};
        } else if (take("?")) {
            once.emplace_back();
        } else if (!rest_.empty() && std::string_view("*+{").contains(rest_.front())) {
            return no("only '.' may be repeated");
        } else {
            return once;
        }
        (void)take("?");  // as few as possible: the same names
        return once;
    }

    Result<Globs> single(int depth) {
        if (take(".")) return Globs{"?"};
        if (take("[")) return one_of();
        if (take("(")) {
            if (rest_.starts_with("?") && !take("?:")) return no("groups that begin with '(?'");
            SEALANE_TRY(auto inner, alternatives(depth + 1));
            if (!take(")")) return no("a ')' is missing");
            return inner;
        }
        SEALANE_TRY(const char c, literal());
        return Globs{std::string(1, c)};
    }

    Result<char> literal() {
        const bool escaped = take("\\");
        if (rest_.empty()) return no("it ends too early");
        const char c = rest_.front();
        rest_.remove_prefix(1);
        if (escaped && is_letter_or_digit(c)) return no(std::string("classes such as \\") + c);
        // The globs' own signs stand in no name of a topic.
        if (c == '*' || c == '?') return no(std::string("'") + c + "' in a name");
        if (!escaped && std::string_view("+{}$^").contains(c))
            return no(std::string("'") + c + "' at this place");
        return c;
    }

    // After the '['.
    Result<Globs> one_of() {
        if (rest_.starts_with("^")) return no("'[^'");
        Globs all;
        while (!take("]")) {
            SEALANE_TRY(const char first, literal());
            if (first == '[' || first == '&') return no("classes in classes");
            char last = first;
            if (rest_.starts_with("-") && !rest_.starts_with("-]")) {
                rest_.remove_prefix(1);
                SEALANE_TRY(last, literal());
            }
            for (int c = first; c <= last; ++c) all.emplace_back(1, static_cast<char>(c));
        }
        if (all.empty()) return no("an empty class");
        return all;
    }

    std::string_view rest_;
};

}  // namespace

Result<Globs> globs_of(std::string_view expression) {
    return Expression(expression).read();
}

}  // namespace sealane::mirror::mirrormaker
