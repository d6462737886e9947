#pragma once
// The configuration files of MirrorMaker 2 as a MirrorConfig: one process with both halves of every
// flow, which resumes where MirrorMaker stopped.

#include "common/config/problems.hpp"
#include "common/config/providers.hpp"
#include "mirror/config/mirror_config.hpp"

namespace sealane::mirror {

// Whether a YAML or JSON document is a Kubernetes resource or holds connectors.
[[nodiscard]] bool is_mirrormaker_document(const config::Node& root);

// `root` is a properties file or such a document. Whatever is wrong, or would be done differently
// from MirrorMaker, is added to `problems` with its line. Each ignored key gets a line in
// MirrorConfig::notes.
[[nodiscard]] MirrorConfig read_mirrormaker(
    const config::Node& root, const config::ProviderSources& sources, config::Problems& problems
);

}  // namespace sealane::mirror
