#include "mirror/transport/dial.hpp"

#include "mirror/transport/peer_authority.hpp"

#include <utility>

namespace sealane::mirror {

runtime::Task<Result<std::unique_ptr<runtime::Stream>>> connect_to(
    runtime::World& world,
    const MirrorConfig& config,
    runtime::Endpoint socket,
    std::string peer,
    Instant deadline
) {
    std::optional<runtime::TlsIdentity> tls;
    if (!peer.empty()) tls = config.links->tls;
    SEALANE_CO_TRY(auto stream, co_await world.network().connect(socket, std::move(tls), deadline));
    // Every domain that this one has a link with could show a certificate for that address.
    if (!peer.empty() && stream->peer().principal != peer)
        co_return fail(
            ErrorCode::kTlsFailed,
            socket.to_string() + " is " + stream->peer().principal + ", not " + peer
        );
    const Status bound = peer.empty() ? Status{} : check_peer_authority(world, config, *stream);
    if (!bound) co_return fail(bound.error().in(socket.to_string()));
    co_return std::move(stream);
}

}  // namespace sealane::mirror
