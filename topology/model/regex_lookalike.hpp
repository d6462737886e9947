#pragma once
// MirrorMaker selects names by regular expressions, and some of those are also valid globs.

#include <string>

namespace sealane::topology {

// Returns the glob that the author of such a pattern means: "*pii*" for ".*pii.*".
[[nodiscard]] inline std::string glob_for_regex(std::string pattern) {
    for (auto at = pattern.find(".*"); at != std::string::npos; at = pattern.find(".*", at))
        pattern.erase(at, 1);
    return pattern;
}

}  // namespace sealane::topology
