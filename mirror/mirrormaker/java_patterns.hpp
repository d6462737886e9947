#pragma once
// MirrorMaker's lists of Java regular expressions, as the patterns of a NameFilter.

#include "common/base/result.hpp"

#include <string>
#include <string_view>
#include <vector>

namespace sealane::mirror::mirrormaker {

// Globs if they can express the whole list, because topology files know only those; otherwise one
// regular expression. The error names a construct that RE2 lacks or reads differently from Java.
[[nodiscard]] Result<std::vector<std::string>> patterns_of_java_list(std::string_view list);

}  // namespace sealane::mirror::mirrormaker
