#pragma once
// The files that a configuration names: certificates, keys, passwords.

#include "mirror/config/mirror_config.hpp"

namespace sealane::mirror {

// Reads all of them as a start would. Blocks; for --check_config. The error names the cluster, the
// file and the way to mend it.
[[nodiscard]] Status check_named_files(const MirrorConfig& config);

// Returns a warning for each secret file with characters that an editor does not show.
[[nodiscard]] std::vector<std::string> secret_file_warnings(const MirrorConfig& config);

}  // namespace sealane::mirror
