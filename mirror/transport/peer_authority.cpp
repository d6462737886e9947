#include "mirror/transport/peer_authority.hpp"

#include "common/identity/organization.hpp"
#include "common/runtime/world.hpp"

#include <algorithm>
#include <iterator>

namespace sealane::mirror {

using identity::organization_of;
using runtime::Authority;

namespace {

Result<std::vector<Authority>> authorities_for_peer(
    runtime::World& world, const MirrorConfig& config, const std::string& peer
) {
    runtime::PeerChecks& checks = runtime::peer_checks_of(world);
    if (const auto named = config.peer_trust(peer)) return checks.authorities_in(*named);
    SEALANE_TRY(const auto trusted, checks.authorities_in(config.links->tls));
    return authorities_by_organization(peer, config.all_peers(), trusted);
}

}  // namespace

std::vector<Authority> authorities_by_organization(
    const std::string& peer,
    const std::set<std::string>& all_peers,
    const std::vector<Authority>& trusted
) {
    std::vector<Authority> own;
    const std::string_view organization = organization_of(peer);
    for (const Authority& authority : trusted)
        if (!organization.empty() && organization_of(authority.subject) == organization)
            own.push_back(authority);
    if (!own.empty()) return own;
    std::set<std::string_view> claimed;
    for (const std::string& other : all_peers) claimed.insert(organization_of(other));
    claimed.erase("");
    std::vector<Authority> unclaimed;
    for (const Authority& authority : trusted)
        if (!claimed.contains(organization_of(authority.subject))) unclaimed.push_back(authority);
    return unclaimed.empty() ? trusted : unclaimed;
}

Status check_peer_authority(
    runtime::World& world, const MirrorConfig& config, const runtime::Stream& stream
) {
    return check_peer_authority(world, config, stream, stream.peer().principal);
}

Status check_peer_authority(
    runtime::World& world,
    const MirrorConfig& config,
    const runtime::Stream& stream,
    const std::string& peer
) {
    SEALANE_TRY(const auto own, authorities_for_peer(world, config, peer));
    const auto named = config.peer_trust(peer);
    if (own.empty() && !named) return {};  // simulated certificates have no CA
    const auto chain = runtime::peer_checks_of(world).authorities_of(stream);
    for (const Authority& signer : chain)
        if (std::ranges::count(own, signer.key_fingerprint, &Authority::key_fingerprint) > 0)
            return {};
    return fail(
        ErrorCode::kTlsFailed,
        "the certificate of " + stream.peer().principal + " was signed by '" +
            (chain.empty() ? "" : chain.back().subject) + "', which is not that peer's CA" +
            (named ? " in " + named->ca_file
                   : "; if it is, name it under peers in the mirror configuration of " +
                         config.domain)
    );
}

void warn_of_unbound_peers(runtime::World& world, const MirrorConfig& config) {
    if (!config.links) return;
    for (const std::string& peer : config.all_peers()) {
        if (config.peer_trust(peer)) continue;
        const auto own = authorities_for_peer(world, config, peer);
        if (!own || std::ranges::all_of(*own, [&own](const Authority& one) {
                return one.subject == own->front().subject;
            }))
            continue;
        world.log("mirror").warning(
            "several CAs may sign for a peer: name its CA under peers, or run sealane topology "
            "apply",
            {{"peer", peer}, {"ca", config.links->tls.ca_file}}
        );
    }
}

}  // namespace sealane::mirror
