#pragma once
// Checks that a broker and a client accept each other's certificates. Defined in
// cluster_connect.cpp.

#include "common/client/cluster_client.hpp"

namespace sealane::client {

// Opens a new connection without logging in, and closes it. A refusal is kTlsFailed.
[[nodiscard]] runtime::Task<Status> try_handshake(
    runtime::World& world, ClientOptions options, runtime::Endpoint broker, Instant deadline
);

}  // namespace sealane::client
