#pragma once
// Addresses of machines as text, which has many forms for IPv6: Java writes 0:0:0:0:0:0:0:1 where
// Linux writes ::1.

#include <optional>
#include <string>
#include <string_view>

namespace sealane::identity {

// In the form that peers have (runtime::Peer): "10.0.0.1", "2001:db8::1"; IPv4 inside IPv6 as IPv4.
// Nothing: no address.
[[nodiscard]] std::optional<std::string> canonical_address(std::string_view text);

// Whether `written`, in any form, is the address `peer`.
[[nodiscard]] bool is_address_of(std::string_view written, std::string_view peer);

// Whether the text is a subnet in CIDR notation, such as 10.0.0.0/8 or 2001:db8::/32 (KIP-1276).
[[nodiscard]] bool is_subnet(std::string_view text);
// Whether `subnet` is one, and holds the address `peer`. No IPv6 subnet holds an IPv4 address.
[[nodiscard]] bool is_in_subnet(std::string_view subnet, std::string_view peer);

// Whether the host of an ACL or a quota is no address and not "*". ACLs are compared with
// addresses, as in Apache Kafka: one for a name holds for nobody.
[[nodiscard]] bool is_host_name(std::string_view host);

}  // namespace sealane::identity
