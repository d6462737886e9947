#pragma once
// The two settings for a cluster behind a tunnel or bastion, which the mirror's file and the
// topology file share.

#include "common/config/object_reader.hpp"

#include <map>
#include <string>

namespace sealane::config {

// Reads an optional mapping of host:port to host:port.
[[nodiscard]] inline std::map<HostPort, HostPort> read_address_map(
    ObjectReader& reader, std::string_view key
) {
    std::map<HostPort, HostPort> map;
    reader.object(key, [&map](ObjectReader& inner) {
        inner.rest([&](const NodeEntry& entry, const std::string& path) {
            const auto from = parse_host_port(entry.key);
            const auto to = parse_host_port(entry.value.scalar);
            const bool from_is_good = from && from->port != 0;
            if (from_is_good && to && to->port != 0) {
                map.insert_or_assign(*from, *to);
                return;
            }
            inner.problems().add(
                from_is_good ? entry.value.mark : entry.key_mark,
                path,
                "'" + (from_is_good ? entry.value.scalar : entry.key) + "' is not an address",
                "map an advertised host:port to the host:port that reaches it"
            );
        });
    });
    return map;
}

// Reads an optional DNS name or IP address. Returns whether `name` was set.
inline bool read_server_name(ObjectReader& reader, std::string_view key, std::string& name) {
    if (!reader.optional(key, name, not_empty())) return false;
    const bool has_port = name.find(':') != std::string::npos && name.find(':') == name.rfind(':');
    if (!has_port && name.find_first_of(" ,*/[]") == std::string::npos) return true;
    reader.wrong(key, "'" + name + "' is not a host name", "write one name, without a port");
    return false;
}

}  // namespace sealane::config
