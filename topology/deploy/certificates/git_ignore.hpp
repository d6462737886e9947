#pragma once
// Keeps private keys out of the git repository that holds the topology file.

#include "common/base/result.hpp"

#include <filesystem>
#include <string>

namespace sealane::topology {

// Adds `pattern` to the folder's .gitignore, unless that file has the pattern or its negation.
[[nodiscard]] Status keep_out_of_git(
    const std::filesystem::path& folder, const std::string& pattern
);

}  // namespace sealane::topology
