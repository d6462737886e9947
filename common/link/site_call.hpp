#pragma once
// A site call lets `sealane` read a link's topics at a site behind NAT. The command connects to the
// link port of the target's mirror, which joins it to a connection that the site's mirror has
// dialed. SiteCall and SiteReply are frames of the link protocol. After them, the site's mirror
// responds like a read-only Kafka cluster with one broker (mirror/source/site_view.hpp).

#include "common/link/site_frames.hpp"
#include "common/runtime/network.hpp"

namespace sealane::client {

// For one link, at each mirror.
inline constexpr std::size_t kSiteCallsMax = 4;
// The site's mirror ends a call without a request for this long.
inline constexpr Duration kSiteCallIdleTimeout = std::chrono::seconds(60);
// The one broker has the site's name as its host, and this port. Nothing listens there.
inline constexpr std::uint16_t kSiteViewPort = 9092;

// Sends the call and waits for the reply. The outer error is that of the connection, and the inner
// one is the peer's refusal.
[[nodiscard]] runtime::Task<Result<Status>> make_site_call(
    runtime::Stream& stream, SiteCall call, Instant deadline
);
[[nodiscard]] runtime::Task<Status> reply_to_site_call(
    runtime::Stream& stream, Status outcome, Instant deadline
);

// Reads a big-endian uint32 length and returns that many bytes. kOutOfBounds: it is above the
// limit.
[[nodiscard]] runtime::Task<Result<BufferSlice>> read_sized_message(
    runtime::Stream& stream, std::size_t bytes_max, Instant deadline
);

}  // namespace sealane::client
