#pragma once
// DescribeClients, a private API: the clients that one broker serves, or has served recently.

#include "common/kafka/codec/codec.hpp"

#include <cstdint>
#include <string>
#include <vector>

namespace sealane::kafka {

inline constexpr ApiKey kDescribeClientsApi{1015};

struct ClientIdentity {
    std::string principal;
    std::string client_id;
    std::string host;
    std::string listener;
    std::string pair;     // empty on an ordinary listener
    std::string library;  // empty if the client does not report it (KIP-511)
    std::string library_version;
    std::int64_t certificate_start_ms = -1;  // both are -1 without a certificate
    std::int64_t certificate_expiry_ms = -1;

    // Whether it is a mirror, the command line or the console.
    [[nodiscard]] bool is_sealane() const { return library == "sealane"; }

    static void fields(auto& io, auto& m) {
        io.field("Principal", m.principal, Since{0});
        io.field("ClientId", m.client_id, Since{0});
        io.field("Host", m.host, Since{0});
        io.field("Listener", m.listener, Since{0});
        io.field("Pair", m.pair, Since{0});
        io.field("Library", m.library, Since{0});
        io.field("LibraryVersion", m.library_version, Since{0});
        io.field("CertificateStartMs", m.certificate_start_ms, Since{0});
        io.field("CertificateExpiryMs", m.certificate_expiry_ms, Since{0});
    }
    friend auto operator<=>(const ClientIdentity&, const ClientIdentity&) = default;
};

struct DescribeClientsResponse {
    static constexpr MessageSchema kSchema =
        response_schema("DescribeClientsResponse", kDescribeClientsApi);

    // One connection. Closed ones that were used alike share an entry.
    struct Client {
        ClientIdentity identity;
        bool is_connected = false;
        std::int64_t idle_ms = 0;  // since its last request
        bool certificate_needs_renewal = false;
        std::vector<std::string> writes;
        std::vector<std::string> reads;
        std::vector<std::string> groups;
        bool has_more_names = false;  // it uses more topics or groups than the broker records

        static void fields(auto& io, auto& m) {
            io.field("Identity", m.identity, Since{0});
            io.field("IsConnected", m.is_connected, Since{0});
            io.field("IdleMs", m.idle_ms, Since{0});
            io.field("CertificateNeedsRenewal", m.certificate_needs_renewal, Since{0});
            io.field("Writes", m.writes, Since{0});
            io.field("Reads", m.reads, Since{0});
            io.field("Groups", m.groups, Since{0});
            io.field("HasMoreNames", m.has_more_names, Since{0});
        }
        friend bool operator==(const Client&, const Client&) = default;
    };

    std::vector<Client> clients;
    std::int32_t omitted_connections = 0;  // open ones that did not fit into the response

    static void fields(auto& io, auto& m) {
        io.field("Clients", m.clients, Since{0});
        io.field("OmittedConnections", m.omitted_connections, Since{0});
    }
    friend bool operator==(const DescribeClientsResponse&, const DescribeClientsResponse&) =
        default;
};

struct DescribeClientsRequest {
    static constexpr MessageSchema kSchema =
        request_schema("DescribeClientsRequest", kDescribeClientsApi);
    using Response = DescribeClientsResponse;

    bool include_sealane = false;

    static void fields(auto& io, auto& m) {
        io.field("IncludeSealane", m.include_sealane, Since{0});
    }
    friend bool operator==(const DescribeClientsRequest&, const DescribeClientsRequest&) = default;
};

}  // namespace sealane::kafka
