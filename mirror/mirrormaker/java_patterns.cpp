#include "mirror/mirrormaker/java_patterns.hpp"

#include "common/base/text.hpp"
#include "common/base/words.hpp"
#include "common/identity/java_pattern.hpp"
#include "mirror/link/name_filter.hpp"
#include "mirror/mirrormaker/name_patterns.hpp"

#include <algorithm>

namespace sealane::mirror::mirrormaker {
namespace {

constexpr std::size_t kMostListBytes = std::size_t{1} << 20U;
constexpr std::size_t kMostGlobsOfAList = 20'000;

Result<std::string> re2_of_joined_list(std::string_view joined) {
    auto pattern = identity::translate_java_pattern(joined);
    if (!pattern && pattern.error().code() == ErrorCode::kOutOfBounds)
        return fail(
            ErrorCode::kUnsupported,
            "MirrorMaker splits the list at every comma, so a count must be one number such as {3}"
        );
    if (!pattern) return fail(pattern.error());
    if (pattern->has_lookahead)
        return fail(
            ErrorCode::kUnsupported,
            "the mirror's regular expressions (RE2) lack lookahead; list unwanted names in the "
            "exclude key"
        );
    if (pattern->has_posix_class)
        return fail(
            ErrorCode::kUnsupported,
            "Java reads [[:name:]] as nested character classes; list the characters instead"
        );
    return std::move(pattern->text);
}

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
    SEALANE_TRY(const std::string translated, re2_of_joined_list(joined));
    std::string pattern = concat(kRegexPrefix, translated);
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
