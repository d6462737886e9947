#pragma once
// The probe with which `sealane domain check` asks a mirror's link port what a certificate is
// admitted to. It disturbs no running link. The request and the response are frames of the link
// protocol: a big-endian uint32 length, the type byte, and a body. The request's body is empty. The
// response's body has one line for each link that would admit the caller.

#include "common/base/endian.hpp"
#include "common/runtime/network.hpp"

#include <algorithm>
#include <array>
#include <set>
#include <string>

namespace sealane::client {

inline constexpr char kPortProbeType = 80;

// With no links, this is also the request.
[[nodiscard]] inline BufferSlice port_probe_frame(const std::set<std::string>& links = {}) {
    std::string frame(sizeof(std::uint32_t), '\0');
    frame += kPortProbeType;
    for (const std::string& link : links) frame += link + "\n";
    const auto size = static_cast<std::uint32_t>(frame.size() - sizeof(std::uint32_t));
    store_be(reinterpret_cast<std::byte*>(frame.data()), size);
    return BufferSlice::copy_of(frame);
}

// Returns the links that admit the certificate with which `stream` was opened.
[[nodiscard]] inline runtime::Task<Result<std::set<std::string>>> probe_link_port(
    runtime::Stream& stream, Instant deadline
) {
    constexpr std::uint32_t kLargestResponse = 1U << 20U;
    SEALANE_CO_CHECK(co_await stream.write(port_probe_frame(), deadline));
    std::array<std::byte, sizeof(std::uint32_t) + 1> head{};
    SEALANE_CO_CHECK(co_await runtime::read_exactly(stream, head, deadline));
    const auto size = load_be<std::uint32_t>(head.data());
    if (size == 0 || size > kLargestResponse || static_cast<char>(head.back()) != kPortProbeType)
        co_return fail(ErrorCode::kMalformed, "the peer is no link port of a mirror");
    MutableBuffer body(size - 1);
    SEALANE_CO_CHECK(co_await runtime::read_exactly(stream, body.view(), deadline));
    const BufferSlice lines = std::move(body).freeze();
    std::set<std::string> links;
    for (std::string_view rest = lines.text(); !rest.empty();) {
        const std::size_t end = std::min(rest.find('\n'), rest.size());
        links.emplace(rest.substr(0, end));
        rest.remove_prefix(std::min(end + 1, rest.size()));
    }
    co_return links;
}

}  // namespace sealane::client
