#pragma once
// Whether a host, as it is written in a file or a request, can only be this machine.

#include <string_view>

namespace sealane {

// "127.0.0.1.example.com" is a DNS name that may lead anywhere, so only digits and dots count.
[[nodiscard]] constexpr bool is_loopback(std::string_view host) {
    const bool is_address = host.find_first_not_of("0123456789.") == std::string_view::npos;
    return (is_address && host.starts_with("127.")) || host == "localhost" || host == "::1";
}

}  // namespace sealane
