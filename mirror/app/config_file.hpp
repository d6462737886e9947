#pragma once
// The file forms of MirrorConfig: strict YAML with keys in dotted style (example:
// mirror/README.md), and the files of MirrorMaker 2.

#include "common/config/providers.hpp"
#include "mirror/config/mirror_config.hpp"

#include <string>
#include <string_view>

namespace sealane::mirror {

// kBadConfig has file, line, column and the way to mend it, for every problem found. Also
// validated. `sources` serves the config.providers of a MirrorMaker file.
[[nodiscard]] Result<MirrorConfig> parse_config(
    std::string_view text, std::string file, const config::ProviderSources& sources = {}
);

}  // namespace sealane::mirror
