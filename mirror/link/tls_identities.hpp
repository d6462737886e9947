#pragma once
// The certificates that a mirror process presents.

#include "mirror/config/mirror_config.hpp"

namespace sealane::mirror {

[[nodiscard]] inline std::vector<runtime::TlsIdentity> tls_identities_of(const MirrorConfig& config
) {
    std::vector<runtime::TlsIdentity> identities;
    if (config.links) identities.push_back(config.links->tls);
    for (const ClusterAccess& cluster : config.clusters)
        if (cluster.tls) identities.push_back(*cluster.tls);
    return identities;
}

}  // namespace sealane::mirror
