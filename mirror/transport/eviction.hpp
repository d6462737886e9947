#pragma once
// Which connection a full link port closes to make room for a new one. A core.

#include <cstddef>
#include <cstdint>
#include <span>
#include <string_view>

namespace sealane::mirror {

// A connection that has not been admitted to a link yet.
struct WaitingCaller {
    enum class Stage : std::uint8_t { kSilent, kInHandshake, kAuthenticated };
    std::string_view address;  // host:port
    Stage stage = Stage::kSilent;
};

// `callers` is not empty and has the oldest first. Returns the index of a connection of the host
// that holds the most, so that one host cannot displace another. Among those it is the least
// advanced one, and then the oldest.
[[nodiscard]] std::size_t choose_evicted(std::span<const WaitingCaller> callers);

}  // namespace sealane::mirror
