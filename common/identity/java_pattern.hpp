#pragma once
// Kafka's settings hold Java regular expressions. This translates them for RE2, and refuses what
// RE2 would read differently. RE2 reports plain syntax errors itself.

#include "common/base/result.hpp"

#include <string>
#include <string_view>

namespace sealane::identity {

struct TranslatedPattern {
    std::string text;
    bool has_lookahead = false;    // RE2 lacks it
    bool has_posix_class = false;  // such as [[:alpha:]], which Java takes for nested classes
    bool ignores_case = false;     // Java folds only ASCII letters, and RE2 folds all
    bool is_ecmascript = true;     // `text` means the same in that syntax
};

// kUnsupported names the construct. kOutOfBounds: a count in braces is malformed.
[[nodiscard]] Result<TranslatedPattern> translate_java_pattern(std::string_view pattern);

}  // namespace sealane::identity
