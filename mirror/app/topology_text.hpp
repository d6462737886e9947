#pragma once
// The links of a mirror as a topology file, so that who comes from MirrorMaker can go on with
// `sealane topology`.

#include "mirror/config/mirror_config.hpp"

#include <map>
#include <string>

namespace sealane::mirror {

struct TopologyText {
    std::string text;
    // Passwords that the configuration holds itself, by the files beside the topology that it names
    // for them.
    std::map<std::string, std::string> secrets;
};

// `source`: where the configuration comes from, for the first line. kUnsupported names what a
// topology cannot say.
[[nodiscard]] Result<TopologyText> topology_text(
    const MirrorConfig& mirror, const std::string& source
);

// Writes a password into a new file that nobody else can read. One that holds the same already is
// left alone; kAlreadyExists: it holds something else.
[[nodiscard]] Status write_secret(const std::string& file, const std::string& secret);

}  // namespace sealane::mirror
