#include "topology/model/patterns_text.hpp"

#include "common/base/text.hpp"

namespace sealane::topology {

// No character of a pattern needs an escape.
std::string quoted_patterns(const std::vector<std::string>& patterns) {
    std::string text;
    for (const std::string& pattern : patterns)
        text += concat(text.empty() ? "" : ", ", "\"", pattern, "\"");
    return text;
}

std::string patterns_text(const NameSet& names) {
    std::string included = concat("[", quoted_patterns(names.include), "]");
    if (names.exclude.empty()) return included;
    return concat("{include: ", included, ", exclude: [", quoted_patterns(names.exclude), "]}");
}

}  // namespace sealane::topology
