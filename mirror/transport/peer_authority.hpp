#pragma once
// Binds each peer to its own certificate authority (CA). `links.tls.ca` holds the CAs of all other
// domains, and any of them could sign a certificate with any subject.

#include "common/runtime/peer_checks.hpp"
#include "mirror/config/mirror_config.hpp"

#include <set>
#include <string>
#include <vector>

namespace sealane::mirror {

// The CAs among `trusted` that may sign for a peer without an entry in `peers`: those of the peer's
// organization, or else those of no other peer's organization, or else all.
[[nodiscard]] std::vector<runtime::Authority> authorities_by_organization(
    const std::string& peer,
    const std::set<std::string>& all_peers,
    const std::vector<runtime::Authority>& trusted
);

// kTlsFailed: the certificate on `stream` was signed by another CA than that of its principal.
[[nodiscard]] Status check_peer_authority(
    runtime::World& world, const MirrorConfig& config, const runtime::Stream& stream
);
// The same for another certificate of the domain of `peer`.
[[nodiscard]] Status check_peer_authority(
    runtime::World& world,
    const MirrorConfig& config,
    const runtime::Stream& stream,
    const std::string& peer
);

// Logs a warning for each peer whose CA cannot be told from the other trusted ones.
void warn_of_unbound_peers(runtime::World& world, const MirrorConfig& config);

}  // namespace sealane::mirror
