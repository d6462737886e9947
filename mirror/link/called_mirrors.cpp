#include "mirror/link/called_mirrors.hpp"

#include "common/link/port_probe.hpp"
#include "mirror/transport/dial.hpp"

namespace sealane::mirror {

std::vector<CalledMirror> called_mirrors(const HalfConfig& half) {
    std::vector<CalledMirror> all;
    if (half.role == HalfRole::kWitness) return all;
    const auto add_site = [&](const runtime::Endpoint& first, const std::string& principal) {
        if (principal.empty()) return;  // a socket on this host
        for (std::size_t turn = 0; turn <= half.second_mirrors.size(); ++turn)
            all.push_back({half.mirror_at(first, turn), principal, half.link});
    };
    if (half.dials()) add_site(half.socket, half.peer);
    if (half.witness_socket) add_site(*half.witness_socket, half.witness_peer);
    return all;
}

runtime::Task<Result<bool>> probe_mirror(
    runtime::World& world, const MirrorConfig& config, CalledMirror peer, Instant deadline
) {
    SEALANE_CO_TRY(
        const auto stream,
        co_await connect_to(world, config, peer.address, peer.principal, deadline)
    );
    const auto links = co_await client::probe_link_port(*stream, deadline);
    stream->close();
    if (!links) co_return fail(links.error());
    co_return links->contains(peer.link);
}

}  // namespace sealane::mirror
