#pragma once
// What the server counts, for metrics.

#include "common/telemetry/histogram.hpp"

#include <atomic>
#include <cstdint>
#include <map>
#include <string>

namespace sealane::broker {

struct ServerFigures {
    std::atomic<std::uint64_t> accepted = 0;
    std::atomic<std::uint64_t> refused = 0;  // over a connection limit
    std::atomic<std::uint64_t> failed_handshakes = 0;
    std::atomic<std::uint64_t> bad_frames = 0;  // refused lengths, unreadable headers or bodies
    std::atomic<std::uint64_t> stalled = 0;  // closed because half a frame or a reply did not move
    std::atomic<std::uint64_t> idle_closed = 0;
    std::atomic<std::size_t> open = 0;
    std::atomic<std::size_t> unauthenticated = 0;  // open, and still to prove who they are
    std::atomic<std::uint64_t> failed_authentications = 0;
    std::atomic<std::uint64_t> authentications = 0;
    std::atomic<std::uint64_t> expired_sessions = 0;
    std::atomic<std::uint64_t> revoked_connections =
        0;  // ended because their certificates were revoked
    std::atomic<std::uint64_t> throttled_connections = 0;  // refused by a quota of their address
};

// Each shard counts these for its own connections.
struct ServerTraffic {
    std::uint64_t bytes_in = 0;
    std::uint64_t bytes_out = 0;
    std::uint64_t writes = 0;
    std::map<std::int16_t, std::uint64_t> requests;  // by API key
    // From a request's arrival to its answer, by listener and API key.
    std::map<std::string, std::map<std::int16_t, telemetry::Histogram>> answered;

    void add(const ServerTraffic& other) {
        bytes_in += other.bytes_in;
        bytes_out += other.bytes_out;
        writes += other.writes;
        for (const auto& [key, count] : other.requests) requests[key] += count;
        for (const auto& [listener, apis] : other.answered)
            for (const auto& [key, spans] : apis) answered[listener][key].merge(spans);
    }
};

}  // namespace sealane::broker
