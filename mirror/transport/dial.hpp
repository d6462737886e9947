#pragma once
// How a mirror opens a stream of frames to another half or to a witness.

#include "common/runtime/world.hpp"
#include "mirror/config/mirror_config.hpp"
#include "mirror/transport/frame_stream.hpp"

#include <functional>
#include <map>
#include <string>

namespace sealane::mirror {

// The source sides of this process, by their sockets. Calling one joins it in memory.
using NearHalves = std::map<runtime::Endpoint, std::function<NearEnd()>>;

// Connects to another mirror. With a `peer` the connection uses TLS, and the mirror at `socket`
// must present that peer's certificate, signed by that peer's CA.
[[nodiscard]] runtime::Task<Result<std::unique_ptr<runtime::Stream>>> connect_to(
    runtime::World& world,
    const MirrorConfig& config,
    runtime::Endpoint socket,
    std::string peer,
    Instant deadline
);

}  // namespace sealane::mirror
