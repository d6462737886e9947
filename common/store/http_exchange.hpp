#pragma once
// The client's side of HTTP/1.1 over a stream that stays open. Boost.Beast parses the responses.

#include "common/runtime/world.hpp"

#include <string>

namespace sealane::store {

struct HttpReply {
    int status = 0;
    BufferSlice body;
    bool keeps_connection = false;
};

// Sends a request and reads its response. kOutOfBounds: the body is larger than `body_limit`.
// kDeadlineExceeded: the server was silent for `silence`. After an error the stream is unusable.
[[nodiscard]] runtime::Task<Result<HttpReply>> exchange_http(
    runtime::World& world,
    runtime::Stream& stream,
    BufferChain request,
    std::uint64_t body_limit,
    Duration silence
);

}  // namespace sealane::store
