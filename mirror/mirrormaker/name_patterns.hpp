#pragma once
// Java's regular expressions for names of topics and groups, as MirrorMaker takes them, said with
// globs.

#include "common/base/result.hpp"

#include <string>
#include <string_view>
#include <vector>

namespace sealane::mirror::mirrormaker {

// A name matches the expression as a whole exactly when it matches one of the globs. kUnsupported:
// globs cannot say it, or only with very many.
[[nodiscard]] Result<std::vector<std::string>> globs_of(std::string_view expression);

}  // namespace sealane::mirror::mirrormaker
