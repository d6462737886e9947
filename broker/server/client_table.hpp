#pragma once
// ClientTable: who is behind each connection, and which topics and groups it has used. Recording
// a request costs one lookup for the connection and one for each topic, and allocates only for a
// name that is new to the connection.

#include "broker/api/registry.hpp"
#include "common/kafka/messages/clients.hpp"
#include "common/runtime/metrics.hpp"
#include "common/runtime/peer_checks.hpp"

#include <functional>
#include <map>
#include <mutex>
#include <set>

namespace sealane::broker {

// What only the server knows about a connection.
struct ClientPeer {
    std::string host;
    std::optional<runtime::CertificateValidity> certificate = {};
};

class ClientTable {
 public:
    static constexpr std::size_t kMostTextBytes = 255;
    static constexpr std::size_t kMostNamesOfConnection = 1000;
    static constexpr std::size_t kMostNamesConnected = 100'000;
    static constexpr std::size_t kMostNamesDisconnected = 10'000;
    static constexpr std::size_t kMostDisconnected = 1000;
    static constexpr std::size_t kMostDescribed = 10'000;
    // A daily rehearsal thus sees the jobs that run once a day.
    static constexpr Duration kDisconnectedRetention = std::chrono::hours(24);

    struct Ports {
        // Returns nothing if the connection has ended, or comes from another node.
        std::function<std::optional<ClientPeer>(std::uint64_t connection)> peer;
        // Returns an empty name for an unknown ID.
        std::function<std::string(const Uuid& id)> topic_name;
    };
    explicit ClientTable(Ports ports) : ports_(std::move(ports)) {}

    void record(const RequestContext& context, AnyMessage& request);
    void close(std::uint64_t connection);
    // Returns the software name from the connection's ApiVersions request, or an empty one.
    [[nodiscard]] std::string library_of(std::uint64_t connection);

    [[nodiscard]] kafka::DescribeClientsResponse describe(
        const kafka::DescribeClientsRequest& request, Instant now, WallTime wall
    ) const;
    void collect(runtime::MetricSink& sink, Instant now, WallTime wall) const;

 private:
    struct Names {
        std::set<std::string, std::less<>> names;
        std::set<Uuid> topic_ids;
        friend auto operator<=>(const Names&, const Names&) = default;
    };
    struct Usage {
        kafka::ClientIdentity identity;
        Names writes;
        Names reads;
        Names groups;
        std::size_t name_count = 0;
        bool has_more_names = false;
        friend auto operator<=>(const Usage&, const Usage&) = default;
    };
    struct Session {
        // ApiVersions precedes the login, so only the next request identifies a client.
        bool is_identified = false;
        Usage usage;
        Instant last_request;
    };
    struct Entry {
        const Usage* usage;
        Instant last_request;
        bool is_connected;
        bool needs_renewal = false;
    };

    // Returns null unless the connection is open and belongs to a client.
    [[nodiscard]] Session* session_of(const RequestContext& context);
    void add_name(Usage& usage, Names& to, std::string_view name, const Uuid& topic_id = {});
    [[nodiscard]] std::vector<std::string> resolved(const Names& names) const;
    // The open connections come first.
    [[nodiscard]] std::vector<Entry> entries(Instant now, WallTime wall) const;

    Ports ports_;
    std::mutex mutex_;  // for record() and library_of(); the other calls are for kEveryShard
    std::map<std::uint64_t, Session> connected_;
    std::map<Usage, Instant> disconnected_;  // with the time of the last request
    std::size_t names_connected_ = 0;
    std::size_t names_disconnected_ = 0;
};

}  // namespace sealane::broker
